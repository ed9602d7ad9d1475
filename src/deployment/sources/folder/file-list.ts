import { isDcs } from '../../../cluster/components/dcs-models.js';
import type { Launch } from '../../../cluster/source/source.js';
import type { Change } from '../../../cluster/topology/changes.js';

/** What became of the files that a command was given: the contract of `files` in audit.json. */

/** By the options that take them, with what a report calls each. */
const OPTION_NAMES = {
  patroni: 'Patroni',
  showConfig: 'show-config',
  envFile: 'variables',
  haproxy: 'HAProxy',
  pgbouncer: 'PgBouncer',
  etcd: 'etcd',
  keepalived: 'keepalived',
  vipManager: 'vip-manager',
} as const;

export const KIND_NAMES = { ...OPTION_NAMES, compose: 'Compose', ansible: 'Ansible' } as const;

export type FileKind = keyof typeof OPTION_NAMES;

export const FILE_KINDS = Object.keys(OPTION_NAMES) as FileKind[];

export interface TakenFile {
  path: string;
  kind: keyof typeof KIND_NAMES | 'stack';
  /** It is judged through that file, which says the same. */
  copyOf?: string;
  includedBy?: string;
}

/** A file that may belong to a cluster, and that is not judged. */
interface LeftFile {
  path: string;
  /** A phrase that many files may share: "a template". */
  why: string;
}

export interface FileList {
  taken: TakenFile[];
  left: LeftFile[];
  /** The number of files that have nothing to do with a cluster. */
  others: number;
  kindsNotGiven: FileKind[];
  /** Patroni's section for the nodes' DCS, where that is not etcd. No file of such a DCS is read. */
  otherDcs?: string;
}

/** A file that was known by its content. */
export interface Found {
  path: string;
  text: string;
  /** The command line names the file, and not only its folder. */
  isNamed: boolean;
}

/** What a file that is left may overrule, and the option that settles it. */
export type Doubt = Pick<Change, 'affects' | 'overrules' | 'option' | 'guess' | 'file'> &
  Partial<Pick<Change, 'kind' | 'why'>>;

export type Leave = (file: { path: string }, why: string, doubt?: Doubt) => void;

/** Returns the doubt that an unread file of this kind raises. */
export function raiseDoubt(kind: string): Doubt {
  const affects = /^(haproxy|pgbouncer|keepalived|vipManager)$/.test(kind) ? 'way' : isDcs(kind) ? 'dcs' : 'cluster';
  if (kind === 'showConfig') return { affects, overrules: ['dynamic'], option: '--show-config FILE' };
  return { affects, option: '--ssh HOSTS' };
}

/** Returns the option that answers a doubt about a program's configuration file. */
export function askForFile(program: Launch['program']): string {
  return `--${program} FILE`;
}

export const AMBIGUOUS = { code: 'IMPORT_FOLDER' };

/** The option that takes each program's files. */
export const OPTION_KEYS = {
  patroni: 'patroni',
  etcd: 'etcd',
  haproxy: 'haproxy',
  pgbouncer: 'pgbouncer',
  keepalived: 'keepalived',
  'vip-manager': 'vipManager',
} as const satisfies Record<Launch['program'], FileKind>;
