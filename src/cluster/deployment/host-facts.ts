import type { Running } from '../components/known-bugs/bug.js';
import type { WalReport } from '../state/lasting-troubles.js';
import type { Change } from '../topology/changes.js';
import type { Legend, NodeLayout, PodLayout, Unit } from '../topology/layout.js';
import type { EnvEntry } from './env-file.js';
import type { Launch, SourceHost } from './source.js';
import type { Endpoint } from './addresses.js';
import type { VipSources } from '../components/vip/deployment/sources.js';
import type { Text } from '../components/patroni/deployment/source.js';
import type { RunningCluster } from '../components/patroni/discover.js';

/** What the hosts of a cluster have told. Its texts hold secrets, so nothing of it may be written. */

/** A host as a person reaches it. */
export interface HostAccess {
  name: string;
  /** The arguments of `ssh`, the destination last. */
  ssh: string[];
  isRoot: boolean;
}

export interface HostFile extends Text {
  /** `path` and `label` are `db1:/etc/patroni.yml`; this is what follows the host. */
  ownPath: string;
  host: HostAccess;
  /** `ownPath` is not one of the host. */
  isEnclosed?: boolean;
  /** In seconds since the epoch. */
  modifiedS: number;
}

export interface HostLine {
  file: HostFile;
  number: number;
  text: string;
}

/** Files that a program reads as one text. `path` is a name for it, which `located` replaces. */
export interface JoinedText extends Text {
  lines: HostLine[];
}

export interface UnitFacts {
  name: string;
  settings: Unit;
  /** What `systemctl show` has said of the properties that a fix can change. */
  shown: Record<string, string>;
  /** By the path in a node's layout: `unit.restart`. */
  places: Legend['places'];
}

export interface NodeFacts extends Launch {
  host: HostAccess & SourceHost;
  user: string;
  python: string | undefined;
  files: HostFile[];
  env: EnvEntry[];
  /** The words that run patronictl with its configuration. */
  patronictl: string[];
  unit?: UnitFacts | undefined;
  pod?: PodLayout | undefined;
  /** Its Patroni or a proxy of its cluster has files of its own, which commands on a host would not find. */
  isEnclosed?: true;
  hba?: HostLine[] | undefined;
  watchdog?: { path: string; owner: string; device: NonNullable<NodeLayout['watchdog']>['device'] } | undefined;
}

export interface ProxyFacts extends JoinedText {
  host: HostAccess;
  unit: string | undefined;
  executable: string;
  /** What follows each `-f`. */
  paths: string[];
}

/** What is left to say beside the facts. */
export interface Notes {
  changes: Change[];
  /** By the subject of one of the import's assumptions: why the hosts have not settled it. */
  reasons: Map<string, string>;
}

export interface HostFacts extends Notes, VipSources {
  nodes: NodeFacts[];
  /** Absent where no REST API has answered; then `saved` is Patroni's copy of the dynamic configuration. */
  cluster: RunningCluster | undefined;
  saved: HostFile | undefined;
  leader: string | undefined;
  wal?: WalReport | undefined;
  /** The twin has the first. */
  proxies: ProxyFacts[];
  poolers: (Launch & { files: readonly HostFile[] })[];
  /** Of HAProxy. */
  env: EnvEntry[];
  etcd: Launch[];
  /** The voting members, as the DCS itself lists them. */
  dcsMembers: Endpoint[] | undefined;
  running: Running;
}

/** The variables of a process have no file. */
export function environmentOf(host: string, program: string): string {
  return `${host}:environment of ${program}`;
}

/** Replaces each line of a joined text by `host:/path:line`, and drops the line numbers of environments. */
export function located(text: string, { proxies }: Pick<HostFacts, 'proxies'>): string {
  return text
    .replaceAll(/(:environment of [\w-]+)(:\d+)+/g, '$1')
    .replaceAll(/([^\s(]+:HAProxy):(\d+)/g, (all, name: string, number: string) => {
      const line = proxies.find((one) => one.path === name)?.lines[Number(number) - 1];
      return line ? `${line.file.path}:${line.number}` : all;
    });
}

/** The differences of an import from hosts. An assumption says why it remains, in place of the option that ends it. */
export function withHostFacts(changes: readonly Change[], hosts: HostFacts): Change[] {
  return [...changes, ...hosts.changes].map((change) => {
    const reason = change.at === 'not known' ? hosts.reasons.get(change.was) : undefined;
    const why = reason === undefined ? change.why : `${change.why.split(';')[0]}; ${reason}`;
    return { ...change, at: located(change.at, hosts), why };
  });
}
