import { acceptsLeaderOnly, passedBy } from '../../cluster/components/haproxy/health-check.js';
import type { CrossSiteMode } from '../../cluster/components/patroni/dynamic-config.js';
import type { SitePrograms } from '../../cluster/topology/layout-sites.js';
import type { MemberTags } from '../../cluster/components/patroni/tags.js';
import { namesStrictStandbys } from '../../cluster/components/patroni/versions.js';
import type { ProxyName } from '../../cluster/components/router-models.js';
import type { DcsInForce } from '../../history/effective-config.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { Software } from '../../cluster/components/known-bugs/bug.js';
import type { Setting } from '../../cluster/source/edit.js';
import type { Commits } from '../../cluster/topology/commits.js';

/** The slot of a twin's subscriber, which stands for the user's least protected logical slot. */
export interface ConsumerSlot {
  /** What is meant to copy it to the replicas, as in the setting `subscriberSlot`. */
  kind: 'permanent' | 'failover' | 'unprotected';
  /** Patroni leaves it alone. */
  isIgnored: boolean;
  /** Patroni creates it. Otherwise the subscriber does. */
  isCreated: boolean;
}

export interface ConfiguredNode {
  name: string;
  /** Its name in messages: the user's, where the node stands for one of theirs. */
  label: string;
  tags: MemberTags;
}

type ConfiguredProxy = NonNullable<EffectiveConfig['haproxy']> & { timeoutServerMs: number };

/** The proxies at which applications come in. */
export interface Entrance {
  program: ProxyName;
  count: number;
  /** `leader`: it goes with the lead, so no other proxy can take it. Absent: there is no virtual IP. */
  address?: 'shared' | 'leader' | undefined;
  /** Some of them are on the hosts of the nodes. */
  isBesideNodes?: boolean;
}

/** The sites of a cluster, and how Patroni uses them. */
interface ConfiguredSites {
  programs: SitePrograms;
  /** The `site` that each node's Patroni knows. Empty before Patroni 5. */
  ofPatroni: Readonly<Record<string, string | undefined>>;
  crossSite: CrossSiteMode;
  /** synchronous_node_count */
  standbyCount: number;
}

/** How a cluster is set up. An optional field is absent where the source cannot tell. */
export interface Configuration {
  patroni: EffectiveConfig['patroni'];
  /** Of Patroni. */
  version: string;
  /** What the user runs, which a twin may not. */
  software?: Software | undefined;
  nodes: readonly ConfiguredNode[];
  /** What becomes of a diverged node. `no-hints`: use_pg_rewind is on, but the WAL lacks what it needs. */
  rewind?: 'rewinds' | 'clones' | 'off' | 'no-hints' | undefined;
  /** False with a synchronous_commit of `off` or `local`. */
  commitsWait?: boolean | undefined;
  /** Of a running cluster: the settings in force because of which they do not. */
  skippingCommits?: Commits['skipping'] | undefined;
  /** On every node that may lead. */
  hasWatchdog?: boolean | undefined;
  /** The least time by which a watchdog fires before the leader key expires. */
  watchdogMarginMs?: number | undefined;
  /** It follows another cluster, and takes no writes. */
  isStandbyCluster?: boolean | undefined;
  /** Only of a twin, which can be given a consumer. */
  consumerSlot?: ConsumerSlot | undefined;
  sites?: ConfiguredSites | undefined;
  dcsMembers?: number | undefined;
  /** The DCS is the API of Kubernetes. Its one address does not tell how many members it has. */
  isDcsOfPods?: boolean | undefined;
  /** The longest that the DCS takes to elect a new leader of its own. */
  dcsElectionMs?: number | undefined;
  /** The retry_timeout to recommend, if this DCS needs more than `ENOUGH_RETRY_TIMEOUT_S`. */
  enoughRetryTimeoutS?: number | undefined;
  /** How long the leader key surely lives after its last renewal. The DCS may grant more or less than ttl. */
  leaseMs?: number | undefined;
  /** It tells what ends a session sooner than that. */
  dcsInForce?: DcsInForce | undefined;
  proxy?: ConfiguredProxy | undefined;
  /** Of a virtual IP that keepalived moves. */
  address?: AddressTimes | undefined;
  /** The server_login_retry of a PgBouncer in front of the router, which can add to a failover. */
  poolerRetryMs?: number | undefined;
  /** The applications' address goes away with the DCS. */
  addressNeedsDcs?: boolean | undefined;
  /** Absent where applications connect to PostgreSQL itself, or nothing tells. */
  entrance?: Entrance | undefined;
  /**
   * Those of which the files show one, without a virtual IP. `downMs`: until it is restarted, if the files tell. `nodes`:
   * the Patroni nodes on its host.
   */
  singleProxies?: readonly { program: ProxyName; downMs: number | undefined; nodes?: readonly string[] }[] | undefined;
  /** The longest that the proxy keeps sessions at a leader whose host is silent. */
  leaderDropMs?: number | undefined;
  /** The judge's upper bound of the write outage when the leader's host dies. */
  failoverMs?: number | undefined;
  /** The longest outage that is promised where a leader or its synchronous standby has to be replaced. */
  promisedMs?: number | undefined;
  /** The worst case that a run would find for the same failure. Reports give this figure, and call it an estimate. */
  estimateMs?: number | undefined;
  /** The first commit after that failure can need a standby that is ahead of the new leader, and has to rewind. */
  awaitsRewind?: boolean | undefined;
  /** The estimate without the wait for the proxy to drop the old leader. */
  electedMs?: number | undefined;
  /** The part of it for the case that this host also has the leader of the DCS. */
  dcsLeaderMs?: number | undefined;
  /**
   * The longest that commits wait for a synchronous standby that has fallen silent, until Patroni names another or
   * none. 0 where no commit waits for one standby.
   */
  standbyLostMs?: number | undefined;
  /**
   * Present where these bounds rest on timers of the DCS that nothing has told, and a twin's DCS is quicker. `ms` is
   * the part of them that a twin cannot show.
   */
  assumed?: { text: string; ms: number; isTwin: boolean } | undefined;
}

/** What users can count on with a configuration, through any single failure. Undefined: it cannot be told. */
export interface Promises {
  /** No failover loses an acknowledged write. Otherwise the bound of asynchronous replication holds. */
  keepsWrites: boolean;
  /** A node that may lead, and that no other could take over from. */
  leaderWithoutSuccessor: ConfiguredNode | undefined;
  /** Some node may lead, and each such node has a successor. */
  failsOver: boolean;
  /** Writes go on while one PostgreSQL node is away. */
  writesWithoutNode: boolean;
  /** Writes go on without the DCS, as long as all nodes answer. */
  writesWithoutDcs: boolean;
  /** The DCS keeps its majority without one member. */
  dcsSurvivesMember: boolean | undefined;
  /** The leader stays through an election in the DCS. */
  outlastsDcsElection: boolean;
  /** The key of a leader that is cut off lasts for ttl, in which it demotes itself. */
  keyLastsTtl: boolean;
  /** A leader whose Patroni hangs acknowledges no write beside its successor. */
  fences: boolean | undefined;
  /** Nor does one whose Patroni is killed: closing the device is a last keepalive, up to loop_wait after the key's. */
  fencesKilledPatroni: boolean | undefined;
  /** A diverged node comes back by itself. */
  rejoins: boolean | undefined;
  writesReachLeader: boolean | undefined;
  /** How long a session stays with a silent leader after the proxy has dropped it; 0: not at all. */
  sessionHangMs: number | undefined;
  /** The lag at which a replica gets no more reads; Infinity: none. Undefined also where no replica gets reads. */
  readLagBytes: number | undefined;
  /** By how much two equal failovers differ: a fault comes at any point of the HA loop. */
  spreadMs: number;
}

/** Patroni divides it among the members of the DCS (docs/reference/findings.md#short-retry_timeout). */
export const ENOUGH_RETRY_TIMEOUT_S = 9;
/** Patroni asks for two retry_timeouts within ttl. A leader can need a third (docs/reference/timings.md#recommended-timers). */
export const RETRIES_IN_TTL = 3;

/** Sources: Patroni's docs/replication_modes.rst, dcs_failsafe_mode.rst, watchdog.rst and rest_api.rst. */
export function promisesOf(configuration: Configuration): Promises {
  const { patroni, nodes, rewind, commitsWait = true, hasWatchdog, dcsMembers, proxy, dcsInForce } = configuration;
  const keepsWrites = patroni.synchronousMode && commitsWait;
  const leaders = nodes.filter(({ tags }) => !tags.nofailover);
  const leaderWithoutSuccessor = leaders.find((leader) => successorsOf(leader, configuration).length === 0);
  return {
    keepsWrites,
    leaderWithoutSuccessor,
    failsOver: leaders.length > 0 && !leaderWithoutSuccessor,
    writesWithoutNode: !patroni.synchronousModeStrict || !commitsWait || fewestConfirmers(configuration) > 1,
    writesWithoutDcs: patroni.failsafeMode && !configuration.addressNeedsDcs,
    dcsSurvivesMember: dcsMembers === undefined ? undefined : dcsMembers > 2,
    outlastsDcsElection: patroni.retryTimeoutMs >= ENOUGH_RETRY_TIMEOUT_S * 1000,
    keyLastsTtl: dcsInForce?.sessionCheck === undefined && !dcsInForce?.removesServers,
    // The old leader's commits wait for a standby that has left it.
    fences: keepsWrites || hasWatchdog,
    fencesKilledPatroni: keepsWrites || (hasWatchdog && (configuration.watchdogMarginMs ?? 0) > patroni.loopWaitMs),
    rejoins: rewind && (rewind === 'rewinds' || rewind === 'clones'),
    writesReachLeader: proxy && acceptsLeaderOnly(proxy.rwCheck),
    sessionHangMs: proxy && (proxy.onMarkedDown === '' ? proxy.timeoutServerMs : 0),
    readLagBytes: proxy && readLagOf(proxy),
    spreadMs: patroni.loopWaitMs,
  };
}

/**
 * Why an RTO that a twin has met is still open: with the timers that are assumed, it can be missed. `measuredMs` is the
 * twin's worst outage. Before that is known, our estimate stands for it.
 */
export function assumedBeyondRto(configuration: Configuration, rtoMs = Infinity, measuredMs = 0): string | undefined {
  const { assumed, failoverMs = 0, estimateMs = failoverMs, standbyLostMs = 0 } = configuration;
  if (!assumed?.isTwin) return undefined;
  const worstMs = measuredMs > 0 ? measuredMs + assumed.ms : Math.max(estimateMs, standbyLostMs);
  if (worstMs <= rtoMs) return undefined;
  return `An outage can last ${Math.ceil(worstMs / 1000)} s if ${assumed.text}. The twin's DCS is quicker, so no drill shows that.`;
}

/** Whether no commit returns without a standby. */
export function needsStandby(configuration: Configuration): boolean {
  return configuration.patroni.synchronousModeStrict && promisesOf(configuration).keepsWrites;
}

/** Patroni makes a `nofailover` node the synchronous standby only where no other can be (postgresql/sync.py). */
function successorsOf(leader: ConfiguredNode, { nodes, patroni }: Configuration): ConfiguredNode[] {
  return nodes.filter(
    ({ name, tags }) =>
      name !== leader.name && !tags.nofailover && !(patroni.synchronousMode && (tags.nosync || tags.nostream)),
  );
}

/** Whether a replica can confirm a commit in strict mode. Before Patroni 5.0, a nosync replica can as a last resort. */
export function mayConfirm({ nosync, nostream }: MemberTags, leaderVersion: string): boolean {
  return !nostream && !(nosync && namesStrictStandbys(leaderVersion));
}

/** How many replicas can confirm the commits of the leader that has the fewest. */
export function fewestConfirmers({ nodes, version }: Configuration): number {
  const confirmers = nodes.filter(({ tags }) => mayConfirm(tags, version));
  return confirmers.length - Number(confirmers.some(({ tags }) => !tags.nofailover));
}

/** Of Patroni's paths, only these look at `lag` (api.py, do_GET). */
export const LAG_PATH = /\/(?:replica|read-only|async(?:hronous)?|(?:read-only-)?(?:sync(?:hronous)?|quorum))(?=\?|$)/;
const LIMITED_CHECK = new RegExp(LAG_PATH.source + /\?(?:\S*&)?lag=(\d+(?:\.\d+)?)([kMGT]?B)?(?![^&\s])/.source);
/** Patroni takes a limit with any other unit for none. */
const UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];

function readLagOf({ rwCheck, roCheck }: ConfiguredProxy): number | undefined {
  if (roCheck === rwCheck || (passedBy(roCheck) ?? 'leader') === 'leader') return undefined;
  const [, amount, unit = 'B'] = LIMITED_CHECK.exec(roCheck) ?? [];
  return amount === undefined ? Number.POSITIVE_INFINITY : Number(amount) * 1024 ** UNITS.indexOf(unit);
}

/** How long keepalived takes to move the virtual IP, by its slowest host. */
export interface AddressTimes {
  /** From a new leader's key until its host has the address; 0 where the address does not follow the leader. */
  followMs: number;
  /** From a failure on the holder until another host has it. That runs beside a failover. */
  leaveMs: number;
  /** The line with the largest part of them. */
  cause: Setting;
  /** That line of each other host that is as slow. */
  otherCauses?: Setting[];
}
