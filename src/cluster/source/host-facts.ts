import type { FileLine } from '../../core/user-text.js';
import type { Running } from '../components/known-bugs/bug.js';
import type { Text } from '../components/patroni/source/source.js';
import type { RunningCluster } from '../components/patroni/discover.js';
import type { WalReport } from '../state/lasting-troubles.js';
import type { Change } from '../topology/changes.js';
import type { Legend, PodLayout, Unit, WatchdogDevice } from '../topology/layout.js';
import type { Endpoint } from './addresses.js';
import type { EnvEntry } from './env-file.js';
import type { SourceLine } from './origin.js';
import type { DcsAgent, Launch, SourceHost } from './source.js';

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

export interface UnitFacts {
  name: string;
  settings: Unit;
  /** What `systemctl show` has said of the properties that a fix can change. */
  shown: Record<string, string>;
  /** By the path in a node's layout: `unit.restart`. */
  places: Legend['places'];
  /** It only tries a likely kind of restart, and says nothing about how Patroni is started. */
  isGuess?: true;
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
  hba?: FileLine[] | undefined;
  /** The users, or `*`, for whom libpq finds a password in Patroni's environment or in ~/.pgpass. */
  libpqUsers?: string[] | undefined;
  watchdog?: { path: string; owner: string; device: WatchdogDevice } | undefined;
}

export interface ProxyFacts extends Launch {
  host: HostAccess & SourceHost;
  /** The lines of other services are blank in them. */
  files: HostFile[];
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

export interface HostFacts extends Notes {
  nodes: NodeFacts[];
  /** Absent where no REST API has answered; then `saved` is Patroni's copy of the dynamic configuration. */
  cluster: RunningCluster | undefined;
  saved: HostFile | undefined;
  leader: string | undefined;
  wal?: WalReport | undefined;
  /** The units beside Patroni's that do not start at boot. `isNeeded`: too few of that program's do. */
  disabledUnits?: { host: string; unit: string; isNeeded: boolean }[] | undefined;
  proxies: ProxyFacts[];
  poolers: (Launch & { files: readonly HostFile[] })[];
  etcd: Launch[];
  keepalived: Launch[];
  vipManager: Launch[];
  /** The voting members, as the DCS itself lists them. */
  dcsMembers: Endpoint[] | undefined;
  /** Set for pods whose DCS is Kubernetes: the Services that follow the leader and the replicas, if any does. */
  services?: Partial<Record<'write' | 'read', { name: string; port: number }>> | undefined;
  dcsAgents?: DcsAgent[];
  /** The settings of Consul's autopilot, if it has told them. */
  autopilot?: unknown;
  running: Running;
}

/** The variables of a process have no file. */
export function environmentOf(host: string, program: string): string {
  return `${host}:environment of ${program}`;
}

/** Drops the line that an `EnvEntry` needs from each place in the environment of a process, which has none. */
export function dropEnvironmentLines(text: string): string {
  return text.replaceAll(/(:environment of [\w-]+)(:\d+)+/g, '$1');
}

export function formatHostLine({ path, line }: SourceLine): string {
  return dropEnvironmentLines(`${path}:${line}`);
}

/** The differences of an import from hosts. An assumption says why it remains, in place of the option that ends it. */
export function withHostFacts(changes: readonly Change[], hosts: HostFacts): Change[] {
  return [...changes, ...hosts.changes].map((change) => {
    const reason = change.at === 'not known' ? hosts.reasons.get(change.was) : undefined;
    const why = reason === undefined ? change.why : `${change.why.split(';')[0]}; ${reason}`;
    return { ...change, at: dropEnvironmentLines(change.at), why };
  });
}
