import type { EffectiveConfig } from '../../../history/events.js';
import type { Suite } from '../../../core/packages.js';
import { isSince } from '../patroni/versions.js';

export const PROGRAM_TITLES = {
  patroni: 'Patroni',
  haproxy: 'HAProxy',
  etcd: 'etcd',
  'vip-manager': 'vip-manager',
} as const;
export type Program = keyof typeof PROGRAM_TITLES;

/** The newest release or branch of each program whose sources our tables of bugs and settings go by. */
export const NEWEST_KNOWN: Readonly<Record<keyof Running, string>> = {
  patroni: '4.1.5',
  postgresql: '18',
  haproxy: '3.4',
  pgbouncer: '1.25',
  etcd: '3.7',
  'vip-manager': '5.0',
};

/** The versions that a cluster tells, or that its user states. That of PostgreSQL is the major one. */
export type Running = Partial<Record<Program | 'postgresql' | 'pgbouncer', string | undefined>>;

/** What decides which known bugs a cluster has, beside Patroni's settings. A field is absent where it is not known. */
export interface Software {
  /** Members may differ, as during an upgrade. */
  releases: Partial<Record<Program, readonly (string | undefined)[]>>;
  usesEtcd?: boolean | undefined;
  /** `usesEtcd` is about API 3. */
  usesEtcdApi2?: boolean | undefined;
  logsInToEtcd?: boolean | undefined;
  synchronousNodeCount?: number | undefined;
  hasDottedSettings?: boolean | undefined;
  databaseNodes?: number | undefined;
  /** Patroni rewinds a diverged node, or copies it anew. */
  repairsDiverged?: boolean | undefined;
  /** HAProxy's ports with `shutdown-sessions`, and without the filter that keeps connections from freezing. */
  freezingPorts?: readonly ('write' | 'read')[] | undefined;
}

export type Setup = Software & Pick<EffectiveConfig, 'patroni'>;

/** A list has one release for each branch that got the change, oldest first. The last holds for all later branches. */
interface Releases {
  since: readonly string[];
  fixedIn: readonly string[];
  /** Ranges of which it is not known whether they have the bug, without their upper end. */
  unestablished?: readonly (readonly [from: string, before: string])[];
}

/** What a run shows where a bug has struck (explain/bug-signs.ts). */
export type BugSign =
  | 'failover'
  | 'no-write-after-failover'
  | 'promoted-in-place'
  | 'old-leader-took-key-back'
  | 'demoted-with-majority'
  | 'no-leader-in-new-etcd'
  | 'dotted-setting-lost'
  | 'died-after-base-backup'
  | 'shutdown-held'
  | 'data-unusable'
  | 'rewind-ruled-out-early'
  | 'second-node-let-in'
  | 'node-left-twice';

export interface KnownBug {
  /** With `record`, also the name of its scenario. */
  id: string;
  program: Program;
  /** What goes wrong, as a clause. */
  effect: string;
  releases: Releases;
  /** Absent: any settings expose it. `holds` returns undefined where it cannot be told. */
  exposedBy?: { text: string; holds: (setup: Setup) => boolean | undefined };
  /** At worst, it does what happens anyway without the setting that exposes it. */
  isMilderThanWithout?: true;
  /** Numbers of issues and pull requests, or commits, in the program's repository. */
  upstream: readonly (number | string)[];
  /** What helps without an upgrade, in sentences. */
  workaround?: string;
  /** Debian releases on which its scenario in the track record fails, and passes; its checks, if not `fails`. */
  record?: { presentIn: Suite; absentIn: Suite; fails?: string[] };
  /** The command that shows a bug without a `record`. Absent where only upstream has shown it. */
  command?: string;
  /** The checks that it can turn red. */
  fails: readonly string[];
  /**
   * The faults that it takes. Each has to match one of a run, written with the role that its node had: "process
   * patroni stop on leader", "kill on replica", "wipe on etcd".
   */
  faults: readonly RegExp[];
  /** A run without this sign has failed for another reason. A bug without any explains no failed check. */
  sign?: BugSign;
  /** Nothing else leaves its sign. */
  isSignProof?: true;
  /** A line that proves it, when the node that logs it then demotes itself. */
  demotesAfter?: RegExp;
}

export type Presence = 'present' | 'absent' | 'unestablished';

/** A branch, such as the tag 3.0 of an image, stands for its newest release. */
function resolveBranch(release: string): string {
  return /^\d+\.\d+$/.test(release) ? `${release}.999` : release;
}

/** "3.0.11" of "3.0.11-1+deb13u1"; undefined for a text that names no release. */
export function releaseIn(text: string | undefined): string | undefined {
  return /^v?(\d+\.\d+\.\d+)/.exec(text ?? '')?.[1];
}

export function branchOf(release: string): string {
  return release.split('.', 2).join('.');
}

export function isNewerThanTables(program: keyof Running, release: string): boolean {
  return isSince(release, NEWEST_KNOWN[program]) && !`${release}.`.startsWith(`${NEWEST_KNOWN[program]}.`);
}

/** Whether a release has a change that came with `firsts`, one for each branch. */
export function hasChange(release: string, firsts: readonly string[]): boolean {
  const first = firsts.find((one) => branchOf(one) === branchOf(release)) ?? firsts.at(-1);
  return first !== undefined && isSince(release, first);
}

export function presenceIn({ program, releases }: KnownBug, named: string): Presence {
  const release = resolveBranch(named);
  const { since, fixedIn, unestablished = [] } = releases;
  if (fixedIn.length === 0 && isNewerThanTables(program, release)) return 'unestablished';
  if (unestablished.some(([from, before]) => isSince(release, from) && !isSince(release, before)))
    return 'unestablished';
  return hasChange(release, since) && !hasChange(release, fixedIn) ? 'present' : 'absent';
}

/** The nearest later release with the fix. */
export function fixAfter({ releases }: KnownBug, release: string): string | undefined {
  return releases.fixedIn.find((fixed) => isSince(fixed, resolveBranch(release)));
}

export function commandOf({ id, record, command = '' }: KnownBug): string {
  return record ? `run ${id} --suite ${record.presentIn}` : command;
}

export function referencesOf({ program, upstream }: KnownBug): { name: string; url: string }[] {
  const repository = `https://github.com/${program}/${program}`;
  return upstream.map((one) =>
    typeof one === 'number'
      ? { name: `${program}#${one}`, url: `${repository}/issues/${one}` }
      : { name: `${program}@${one}`, url: `${repository}/commit/${one}` },
  );
}
