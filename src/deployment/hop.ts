import type { Program } from '../cluster/topology/programs/program.js';
import { placeKey } from '../cluster/topology/programs/stand-ins.js';
import { isSameHost, type ClientPath } from '../cluster/topology/programs/way.js';
import { nameOf } from './describe.js';
import { byHand, type Edit, type Setting } from '../cluster/source/edit.js';
import type { FileNode, Files } from './files.js';
import { caveat, requirement, type Fix, type Severity } from './fix.js';
import type { Assumption } from '../cluster/source/origin.js';
import { listProgramsOnMachine } from '../cluster/topology/layout.js';

/** What the walk of a write (follow.ts) and the model of each program know of each other. */

type Service = ClientPath['first'];

export const TITLES = { haproxy: 'HAProxy', pgbouncer: 'PgBouncer', postgres: 'PostgreSQL' } as const;

/** The stand-in of the address that the applications use. */
export const VIRTUAL_IP = 'vip1';

/** The cluster under one leader, with one thing dead at most. */
export interface FailureCase {
  leader: FileNode;
  /** Without a program, the whole host. */
  dead?: { host: string; program?: Service };
  isDcsLost?: boolean;
}

/** A connection on its way. */
export interface Call {
  /** A host, a virtual IP, or the caller's own `loopback` or `socket`. */
  to: string;
  /** The applications are taken to know the port of their program. */
  at: number | Service;
  /** The caller's host; undefined for an application. */
  from?: string | undefined;
  /** Set where the caller insists on it. */
  hasTls?: boolean | undefined;
  /** The programs that it has passed. */
  trail: readonly Service[];
}

export type PathRule =
  | 'virtual-ip'
  | 'writes-to-replicas'
  | 'write-servers'
  | 'pooler-fixed-node'
  | 'pooler-address'
  | 'postgres-listen'
  | 'hba-application'
  | 'single-proxy';

/** A line of the user's that is to blame. The walk adds when it does harm. */
export interface Flaw {
  rule: PathRule;
  fact: string;
  setting: Setting | undefined;
  /** A text is an imperative for a person. */
  remedy: string | Edit | Fix;
  /** In place of failing writes. */
  effect?: { title: string; harm: string; severity?: Severity };
  /** Completes "clients of", where its rule's program is too vague. These are cut off even if it `mayWork` for others. */
  route?: string;
  /** It is on a host that this call does not pass. */
  isOfOtherHost?: boolean;
  /** Writes may get through all the same, so it rules out no objective. */
  mayWork?: boolean;
  /** A script that we cannot read could make up for it at each change of the leader. */
  isScriptable?: boolean;
  /** It holds only if this assumption does, so it leaves objectives undecided instead of ruling them out. */
  restsOn?: Assumption | undefined;
  /** The program does not start. */
  isRefusal?: boolean;
  /** Set where the files leave it open: what the audit takes for granted. */
  assumption?: string | undefined;
}

/** A call that has found no leader. The hop that has chosen this host is to blame. */
export interface DeadEnd {
  /** `replica`, `dead` and a program's `closed` port are of this host. A port `for-reads` is so on each. */
  end: 'replica' | 'dead' | 'closed' | 'for-reads';
  host: string;
  program: Service | undefined;
}

/** Why a call does not commit. A call without any either commits, or goes where the files do not tell. */
export type Stop = Flaw | DeadEnd;

/** A program that takes connections on one host. */
export interface Listener {
  program: Service;
  host: string;
  ports: readonly number[];
  setting: Setting | undefined;
  take: (call: Call, moment: FailureCase, connect: (next: Omit<Call, 'from' | 'trail'>) => Stop[]) => Stop[];
}

/** The programs that move the virtual IP. `works` tells whether a host would lead the calls to the leader. */
export interface VipElection {
  /** What is wrong whether or not it does harm. */
  remarks: Flaw[];
  /** All hosts that can have the address, and the lines by which it is on none, on several, or on a wrong one. */
  elect: (moment: FailureCase, works: (host: string) => boolean) => { holders: string[]; flaws: Flaw[] };
}

export const NOT_OVERRULED = caveat(
  'Your applications use this route, and no flag, variable or script overrules the file.',
);

/** Gives a remedy the precondition and the cost that all changes of the way share. */
export function toFix(remedy: Flaw['remedy'], ...preconditions: string[]): Fix {
  if (typeof remedy !== 'string' && 'edits' in remedy) return remedy;
  return {
    edits: [typeof remedy === 'string' ? byHand(remedy) : remedy],
    preconditions: [NOT_OVERRULED, ...preconditions.map((text) => requirement(text))],
    cost: 'Sessions on this route may be disconnected once. Change one host at a time.',
  };
}

/** Whether the virtual IP has to be on the leader's host, since no proxy behind it finds the leader. */
export function needsLeader({ atAddress, proxies, upstream }: Files['way']): boolean {
  return atAddress === 'postgres' || (proxies.length === 0 && upstream === undefined);
}

export function isFlaw(stop: Stop): stop is Flaw {
  return 'rule' in stop;
}

/** Whether a host, or one of its programs, is dead. */
export function isDead({ layout }: Files, { dead }: FailureCase, host: string, program?: string): boolean {
  if (dead?.program !== undefined) return dead.program === program && isSameHost(dead.host, host, layout);
  return dead !== undefined && listProgramsOnMachine(dead.host, layout).includes(host);
}

export function leads({ layout }: Files, { leader }: FailureCase, host: string): boolean {
  return isSameHost(leader.name, host, layout);
}

export function nodeOn({ nodes, layout }: Files, host: string): FileNode | undefined {
  return nodes.find(({ name }) => name === host) ?? nodes.find(({ name }) => isSameHost(name, host, layout));
}

/** The setting for a line of a program's file. */
function lineOf(program: Pick<Program, 'program' | 'host'>, { line }: { line: number }): Setting {
  return { of: 'layout', path: placeKey(program, line) };
}

/** The user's name for a host or an address. One that no file names is known by its own file. */
export function describeHost(files: Files, host: string): string {
  const name = nameOf(files, nodeOn(files, host)?.name ?? host);
  if (name !== host) return name;
  if (Object.keys(files.names).length === 0) return name;
  const own = files.way.movers.find((one) => one.host === host);
  const place = own && files.placeOf(lineOf(own, { line: 1 }));
  return place ? `the host of ${place.replace(/:\d+$/, '')}` : name;
}

/** "the virtual IP 192.0.2.10" */
export function describeAddress({ names }: Files): string {
  return ['the virtual IP', names[VIRTUAL_IP]].filter(Boolean).join(' ');
}
