import { isIP } from 'node:net';
import { basename } from 'node:path';
import type { FileLine } from '../../../core/user-text.js';
import type { Instance } from '../../deployment.js';
import type { Setting } from '../../../cluster/source/edit.js';
import type { Hosts } from '../../hosts.js';
import type { Sourced, SourceLine } from '../../../cluster/source/origin.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import type { Findings } from '../../../cluster/source/section.js';
import type { Launch, Source } from '../../../cluster/source/source.js';
import { HARMLESS_KINDS, type Change } from '../../../cluster/topology/changes.js';
import type { EtcdMember } from '../../../cluster/topology/programs/etcd/member.js';
import { MOVERS, type Program } from '../../../cluster/topology/programs/program.js';
import { placeKey } from '../../../cluster/topology/programs/stand-ins.js';
import type { TlsPart } from '../../../cluster/components/tls.js';

/** What the addresses of keepalived and vip-manager are resolved with. */
export interface VipContext {
  hosts: Hosts;
  findings: Findings;
  /** The source lists every host, so no copy is assumed. */
  isComplete: boolean;
  listedPrograms: Source['listedPrograms'];
  /** Where HAProxy listens, and its servers for writes. */
  proxy:
    | { binds: readonly { host: string; use?: string | undefined }[]; servers: readonly { host: string }[] }
    | undefined;
  /** The twin's port for each of the user's HAProxy; the first is that for writes. */
  proxyPorts: ReadonlyMap<number, number>;
  etcdMembers: readonly EtcdMember[];
  tls: readonly TlsPart[];
  poolerPort: number | undefined;
  patroniRelease: Sourced<string>;
}

/** A parsed launch on its host. It is a copy where `owner` is another host. */
export type Placed<Parsed = unknown> = Parsed & { launch: Launch; host: Sourced<string>; owner: string };

/** What has become of a setting. */
export type Outcome = Pick<Change, 'why' | 'kind' | 'name' | 'option'>;

export const STAND_INS: Outcome = {
  why: 'changed: the twin has its own interface, addresses, netmask and secrets',
  kind: 'stand-in',
};
export const UNKNOWN_VALUE: Outcome = {
  why: 'assumed: its default, since it has a placeholder',
  kind: 'assumed',
  option: '--env-file FILE',
};
export const IN_ORDER = "the nodes, in the order of the files; a member's name in a file's name or folder says which";

/** Matches the name of a secret, also a misspelled one. Its value may be a plain number. */
export const SECRET_NAME = /pas|pw|secr|tok|pin/i;

/** Whether a text is an address, or a placeholder for one. */
export function isAddress(text: string): boolean {
  return isIP(text) !== 0 || placeholderIn(text) !== undefined || /^[A-Z][A-Z_\d]+$|\.[xX]+$/.test(text);
}

/** Adds a copy of the last launch for each of the `others`, unless the user has listed the hosts. Notes that assumption. */
export function addCopies<Item extends Omit<Placed, 'owner'>>(
  given: readonly Item[],
  others: readonly string[],
  { hosts, findings, listedPrograms = [] }: VipContext,
): Placed<Item>[] {
  const own = given.map((one) => ({ ...one, owner: one.host.value }));
  const last = own.at(-1);
  const stated = last && hosts.listStated(last.launch)?.filter((value) => !own.some(({ owner }) => owner === value));
  if (stated)
    return [...own, ...stated.map((value) => ({ ...last, host: { value, origin: { kind: 'answer' as const } } }))];
  if (!last || others.length === 0) return own;
  const { program: name } = last.launch;
  const [subject, option] = [`the other hosts' ${name}`, `--${name} FILE`];
  if (listedPrograms.some((program) => program === name)) {
    findings.assume(subject, `none, since --${name} lists the file of each host that runs it`, { kind: 'default' });
    return own;
  }
  const runners = others.every((host) => hosts.nodes.includes(host)) ? 'each Patroni node' : 'another host';
  const assumed = `${runners} runs it too, with the same file but for addresses`;
  // A node without any file is a copy as a whole, which is listed already.
  const isCopy = others.every((host) => hosts.nodes.includes(host) && !hosts.network.machine(host).file);
  const typed = { kind: 'assumed', affects: 'way', name: `${name}-copies`, option } as const;
  const guess = MOVERS.find((program) => program === name);
  findings.assume(subject, assumed, {
    ...(isCopy ? { kind: 'guess', option: `${option} for each host` } : typed),
    guess,
  });
  const origin = { kind: 'assumption', subject, assumed, option } as const;
  return [...own, ...others.map((value) => ({ ...last, host: { value, origin } }))];
}

/** A copy has its own host where the file has its owner, and the other way round. */
export function swapOwner({ host: { value: host }, owner }: Placed, named: string): string {
  return named === owner ? host : named === host ? owner : named;
}

export function toInstance<Config>({ host, owner, launch }: Placed, config: Config): Instance<Config> {
  return { host, launch, isCopy: host.value !== owner, config };
}

export function toSetting(program: Launch['program'], { path, line }: SourceLine): Setting {
  return { of: 'line', program, path, line };
}

/** A client keeps its scheme, right or wrong, unless no file of Patroni tells that of the server. */
export function usesTls({ hosts, tls }: VipContext, part: TlsPart, isWritten: boolean): boolean {
  return hosts.machineOf('patroni1').file ? isWritten : tls.includes(part);
}

/** Notes a difference at a line. One that is not harmless affects the client path, and has its setting's name. */
export function note(findings: Findings, { path, line }: SourceLine, change: Outcome & { was: string }): void {
  const at = `${path.includes(':') ? path : basename(path)}:${line}`;
  findings.changes.push({
    at,
    ...change,
    ...(!(change.kind in HARMLESS_KINDS) && { affects: 'way', name: change.name ?? change.was }),
  });
}

/** Returns the program with these lines as its file. The legend gets their origins, for the program's own complaints. */
export function printProgram(program: Program, lines: readonly FileLine[], hosts: Hosts): Program {
  for (const [index, { path, line }] of lines.entries())
    hosts.network.standIns.places[placeKey(program, index + 1)] = { path, line };
  return { ...program, file: lines.map(({ text }) => `${text}\n`).join('') };
}

/** The words that Patroni looks for anywhere in a path, in the order of `do_GET` in api.py. */
const REST_WORDS = [
  'standby-leader',
  'standby_leader',
  'leader',
  'master',
  'primary',
  'read-write',
  'replica',
  'read-only',
  'health',
];

/** Returns a path that Patroni answers alike, and that has no token or name of the user's. */
export function maskRestPath(written: string): string {
  const [path = '', query = ''] = written.split('?');
  const lag = query.split('&').find((one) => /^lag=\d+[a-z]{0,2}$/i.test(one));
  const word = REST_WORDS.find((one) => path.includes(one)) ?? 'other';
  return (
    (/^\/?[a-z-]{0,30}\/?$/.test(path) ? path : `${path.startsWith('/') ? '/' : ''}${word}`) + (lag ? `?${lag}` : '')
  );
}
