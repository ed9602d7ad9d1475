import type { Clock } from '../../core/clock.js';
import type { DurationRange } from '../../core/units.js';
import type { DcsInForce } from '../../history/effective-config.js';
import type { RecordEvent } from '../../history/events.js';
import type { Cluster, StackNode } from './cluster.js';
import type { Observer } from './observer.js';
import type { SettingOverrides, StackSettings } from './settings.js';
import type { Topology } from './topology-schema.js';

/** What is needed to watch a cluster's keys: the members of its DCS, and its scope. */
export type WatchedKeys = Pick<Cluster, 'nodes'> & KeyPlace;

/** Where a cluster has its keys in a DCS. */
export type KeyPlace = Pick<Cluster, 'scope' | 'namespace'>;

/**
 * A distributed configuration store that Patroni can use, as the rest of the code knows it. Each has a folder beside
 * this file, a model in dcs-models.ts and its clients in dcs-registry.ts.
 */
export interface Dcs {
  model: DcsModel;
  /**
   * Watches the cluster's keys, and records each change as `leader-key` or `dcs-key`. Returns once it watches. Records
   * a gap, under the model's `observer`, while it cannot tell what the keys are.
   * @throws when no member answers in time.
   */
  observe(cluster: WatchedKeys, clock: Clock, record: RecordEvent): Promise<Observer>;
  /**
   * The keys of Patroni's cluster, read from one member. A member without a majority does not answer, rather than
   * answer with stale data.
   * @throws when no answer comes in time.
   */
  read(node: StackNode, cluster: KeyPlace, timeoutMs: number): Promise<DcsKey[]>;
  /** The names of all keys, of whichever user. @throws when it refuses any of them, or has too many. */
  allKeys(node: StackNode): Promise<string[]>;
  /** Why it may have users that `allKeys` does not show. Absent for a DCS that refuses what it does not show. */
  explainHiddenUsers?: (node: StackNode, cluster: KeyPlace) => Promise<string | undefined>;
  /** Sets a key of the cluster; null deletes it. Only the DCS of a site needs it. */
  write?: (node: StackNode, cluster: KeyPlace, key: string, value: string | null) => Promise<void>;
  /** The ID of a member's cluster, or an empty text if it does not tell. @throws while the member has no majority. */
  clusterId?: (node: StackNode) => Promise<string>;
  /** Whether this member considers itself the leader of the DCS; false when it does not answer. */
  leads(node: StackNode): Promise<boolean>;
  /** Asks its leader to hand over to another member. @throws when it refuses. */
  moveLeader?: (leader: StackNode, successor: StackNode) => Promise<void>;
  /** @throws when no answer comes in time. */
  version(node: StackNode): Promise<string>;
}

/** A key of Patroni's cluster, without the prefix of the cluster: `leader`, `members/patroni1` … */
export interface DcsKey {
  key: string;
  value: string;
}

/** What is known of a DCS without a connection to it. The judge reads it, so it imports no driver. */
export interface DcsModel {
  /** The role of its nodes, and its name among the versions. */
  name: string;
  /** Its name in prose. */
  title: string;
  /** The name of its observer in histories. */
  observer: string;
  /** Arguments of pgrep for its server. */
  pgrep: string;
  /** The command line of its server, also in images that are not ours. */
  command: RegExp;
  /** Whether a wiped member can come back with another cluster token, from a file `cluster-token` on its volume. */
  hasClusterToken: boolean;
  /** Patroni logs in with the `token` of its section. */
  hasTokens?: true;
  /** Whether Debian has its package in every suite, so that `--versions` can choose one. */
  isInEverySuite: boolean;
  /**
   * The sections of a patroni.yml that `import` replaces with this DCS, and the topology for each. `why`: what differs
   * from the user's set-up then. `namesAgent`: its address is that of an agent, which tells nothing about the members.
   */
  sections: Readonly<Record<string, { topology: string; why?: string; namesAgent?: boolean }>>;
  /** Lines of Patroni's log, besides those of every DCS, that say that it is not reached. */
  errors: RegExp;
  timing: DcsTiming;
  /** What of a stack's settings decides its times, as `dcsInForce`. Absent: etcd's election timeout, or nothing. */
  readInForce?: (settings: StackSettings, topology: Topology, users: SettingOverrides | undefined) => DcsInForce;
  /** The name of a cluster's primary in its DNS. Absent: it has none. */
  formatDnsName?: (scope: string) => string;
  /** The files and directories on the command line of an agent, in the order of reading. Absent: none is read. */
  listConfigPaths?: (args: readonly string[]) => string[];
  /** Absent: our clients and stacks have neither TLS nor a login for it. */
  tls?: DcsTls;
  /** The variable of a member for the limit of its size, in bytes. Absent: it has no such limit. */
  quotaVariable?: string;
}

/** How a DCS is taken to the limit of its size, and back. Both throw unless a write proves it. */
export interface DcsQuota {
  fill: (node: StackNode, megabytes: number) => Promise<void>;
  free: (members: readonly StackNode[]) => Promise<void>;
}

/** How a DCS gets TLS and logins. */
export interface DcsTls {
  /** Debian packages that its members need for them. */
  packages: readonly string[];
  /** The account that may do everything. In a stack it has the password of Patroni's. */
  administrator: string;
  /** Patroni's own variables for its login. */
  loginVariables: { user: string; password: string };
  /** The variables that change in a member. */
  member(environment: Readonly<Record<string, string>>, password: string): Record<string, string>;
  /** What changes in patroni.yml. */
  patroni(password: string): Record<string, unknown>;
}

/** Patroni's settings that its client of the DCS takes its times from. */
interface DcsSettings {
  ttlMs: number;
  loopWaitMs: number;
  retryTimeoutMs: number;
}

/** How long things take, from the last renewal of the leader key on, as the programs are written. */
interface DcsTiming {
  /** Until the key of a leader that renews it no more is gone. */
  expiry(settings: DcsSettings, dcs?: DcsInForce): DurationRange;
  /** Until a leader whose requests are not answered any more gives up and demotes itself. */
  demotion(settings: DcsSettings, members: number): DurationRange;
  /**
   * How long a replica may sleep on after the leader key has gone, until its next HA cycle; 0 where the loss wakes it.
   * `hasExpired`: the leader has not given the key up itself.
   */
  noticeMs(loopWaitMs: number, hasExpired: boolean, patroniVersion?: string): number;
  /** The longest time for which it has no leader after the last one died, in ms. Absent: too short to notice. */
  election?(dcs?: DcsInForce): number;
  /** The setting of its servers that decides that. */
  electionSetting?: string;
  /** How long after the loss of its leader the new one lets every lease begin anew, in ms at most. Absent: not known. */
  leaseRenewalMs?(dcs?: DcsInForce): number;
  /** What the bounds take for the timers of a user's DCS, where no file that we read has them. */
  assumed?: string;
  /** How a user shortens its elections, as an imperative. */
  quickerElection?: string;
  /** The retry_timeout that outlasts the loss of its leader, if that is more than for etcd. */
  enoughRetryTimeoutS?: number;
}

/** The folder of a cluster's keys, `service/demo`, without a `/` at either end. */
export function folderOf({ scope, namespace = 'service' }: KeyPlace): string {
  return [...namespace.split('/'), scope].filter(Boolean).join('/');
}

/** How many of so many members have to be up for the DCS to answer. */
export function majorityOf(members: number): number {
  return Math.floor(members / 2) + 1;
}
