import { basename } from 'node:path';
import type { TlsPart } from '../../tls.js';
import type { Change } from '../../../topology/changes.js';
import type { Program } from '../../../topology/programs/program.js';
import { placeKey } from '../../../topology/programs/stand-ins.js';
import type { FileLine } from '../../../../core/user-text.js';
import type { Findings } from '../../../deployment/section.js';
import type { Hosts } from '../../../deployment/hosts.js';

type Origin = Omit<FileLine, 'text'>;

/** What the files of keepalived and vip-manager are translated with. */
export interface VipContext {
  hosts: Hosts;
  findings: Findings;
  /** The twin's port for each of the user's HAProxy; the first is that for writes. Empty without an HAProxy. */
  proxyPorts: ReadonlyMap<number, number>;
  dcsPrograms: readonly Program[];
  tls: readonly TlsPart[];
  poolerPort: number | undefined;
  /** The user's release, or else the twin's. */
  patroniVersion: string;
}

/** A client keeps its scheme, right or wrong, unless no file of Patroni tells that of the server. */
export function usesTls({ hosts, tls }: VipContext, part: TlsPart, isWritten: boolean): boolean {
  return hosts.machineOf('patroni1').file ? isWritten : tls.includes(part);
}

/** A file on a host keeps its whole path. */
export function note({ findings }: VipContext, { path, line }: Origin, change: Omit<Change, 'at'>): void {
  findings.changes.push({ at: `${path.includes(':') ? path : basename(path)}:${line}`, ...change });
}

/** The record with these lines as its file. The user's place of each goes to the legend. */
export function withFile(program: Program, lines: readonly FileLine[], { hosts }: VipContext): Program {
  for (const [index, { path, line }] of lines.entries())
    hosts.network.standIns.places[placeKey(program, index + 1)] = { path, line };
  return { ...program, file: lines.map(({ text }) => `${text}\n`).join('') };
}
