import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import type { Configuration, ConsumerSlot, Promises } from '../../verdict/rules/promises.js';
import { LAG_LIMIT_MB } from '../../verdict/rules/kinds/no-lag-limit.js';
import type { DrillName, Objectives } from '../../verdict/rules/rule.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';

type Steps = NonNullable<ScenarioInput['steps']>;

/** Light, so that several twins fit on one machine. */
export const LOAD = { writesPerSecond: 20, readsPerSecond: 10, writers: 4, readers: 4 };

/** One thing that goes wrong in production, made to fit a cluster. */
export interface Drill {
  name: DrillName;
  title: string;
  steps: Steps;
  /** `short`: it is over within seconds, and should cost no failover. `turns`: its outages and losses are forced. */
  kind: 'failover' | 'lasting' | 'short' | 'turns' | 'other';
  /** Whether the configuration promises that writes come back while the fault lasts. */
  isSurvived: boolean;
  /** Where in the leader's HA loop the fault does most harm; absent where that makes no difference. */
  loopShare?: number;
  /** Why no setting helps, where none does. */
  noRemedy?: string;
  /** The twin gets a logical subscriber with such a slot. */
  consumer?: ConsumerSlot;
}

const HEAL = { heal: 'all' } as const;
const MIB = 1024 ** 2;
/** A drill writes no more WAL than this to reach a limit of lag. */
const MOST_LAG_MB = 256;
const SURGE_MB_PER_S = 4;
/** Sessions that still hang this long after the failover are not about to time out with it. */
export const HANG_S = 15;

/** The default of primary_start_timeout. An outage that outlasts it counts as one that only a person ends. */
const LONGEST_HOLD_MS = 300_000;
/** The leader gets ahead of its replicas for no longer than wal_sender_timeout. */
const LONGEST_DIVERGENCE_MS = 60_000;

const seconds = (ms: number): string => `${Math.ceil(ms / 1000)}s`;

/** The drills that fit a cluster, the longest first. */
export function drillsFor(configuration: Configuration, promises: Promises, objectives: Objectives = {}): Drill[] {
  const hold = seconds(holdMs(configuration, objectives));
  const hasReplica = configuration.nodes.length > 1;
  const all = [
    ...everyNodeLeads(configuration),
    ...(hasReplica ? failovers(configuration, promises, objectives) : [hostDies(promises)]),
    ...(hasReplica ? consumerFollows(configuration, promises) : []),
    ...(hasReplica && configuration.knowsUnits ? [patroniKilled(configuration, promises)] : []),
    ...(hasReplica ? [switchover(promises), standbyLost(hold, promises)] : []),
    ...lastingFaults(hold, configuration, promises),
    ...replicaLags(configuration, promises),
    ...shortFaults(configuration),
  ];
  // Members of the DCS often share the hosts of the databases.
  if (!hasReplica || promises.dcsSurvivesMember !== false) return all;
  return [
    {
      ...hostDies(promises),
      name: 'host-dies-with-dcs-member',
      title: "The leader's host dies with a member of the DCS",
      steps: [{ parallel: [KILL_LEADER, { fault: 'kill', target: 'dcs-leader' }] }, HEAL],
      isSurvived: false,
    },
    ...all,
  ];
}

const KILL_LEADER = { fault: 'kill', target: 'leader', hold: 'until-failover' } as const;

/** Right after the leader has renewed its key, the wait for its expiry is longest. */
function hostDies({ leaderWithoutSuccessor, writesWithoutNode }: Promises): Drill {
  return {
    name: 'host-dies',
    title: "The leader's host dies",
    steps: [KILL_LEADER, HEAL],
    kind: 'failover',
    isSurvived: !leaderWithoutSuccessor && writesWithoutNode,
    loopShare: 0,
  };
}

/**
 * The lead goes round and back to the first node. Replication is cut during each handover, so the old leader has WAL
 * of its own and needs a rewind. Without pg_rewind that would end the round at once; another drill shows it.
 */
function everyNodeLeads({ nodes, patroni, rewind }: Configuration): Drill[] {
  const [first, ...others] = nodes.filter(({ tags }) => !tags.nofailover).map(({ name }) => name);
  if (first === undefined || others.length === 0) return [];
  const diverge = (candidate: string): Steps => [
    { fault: 'partition', target: 'leader', from: 'all-replicas', ports: [USUAL_PORTS.postgres], action: 'reset' },
    { fault: 'operation', operation: 'failover', target: 'leader', candidate, answer: 'any' },
    HEAL,
  ];
  const steps = [...others, first].flatMap((node): Steps => [
    ...(rewind === 'off' || rewind === 'no-hints' ? [] : diverge(node)),
    { lead: node, timeout: seconds(40_000 + 5 * patroni.loopWaitMs) },
  ]);
  return [{ name: 'every-node-leads', title: 'Every node leads once', steps, kind: 'turns', isSurvived: false }];
}

/** Beyond the objective, or the drill itself would bound the loss. Commits that wait for a standby cannot get ahead. */
function divergenceMs({ keepsWrites }: Promises, { rpoMs = 0 }: Objectives): number {
  const beyondMs = 1.25 * rpoMs;
  return 2000 + (keepsWrites || beyondMs > LONGEST_DIVERGENCE_MS ? 0 : beyondMs);
}

function failovers({ patroni }: Configuration, promises: Promises, objectives: Objectives): Drill[] {
  const aheadS = Math.ceil(divergenceMs(promises, objectives) / 1000);
  // The failover has taken at least ttl − loop_wait.
  const hangMs = Math.max(HANG_S * 1000, beyondObjectiveMs(objectives) - patroni.ttlMs + patroni.loopWaitMs);
  const usual = hostDies(promises);
  const { target, hold } = KILL_LEADER;
  return [
    {
      ...usual,
      name: 'silent-cut',
      title: 'The leader silently loses its network',
      steps: [{ fault: 'partition', target, hold }, { wait: seconds(hangMs) }, HEAL],
    },
    {
      ...usual,
      name: 'patroni-frozen',
      title: 'Patroni hangs on the leader',
      steps: [{ fault: 'process', target, process: 'patroni', signal: 'stop', hold }, { wait: '5s' }, HEAL],
    },
    {
      ...usual,
      name: 'diverged-leader-returns',
      title: `The leader dies ${aheadS} s ahead of its replicas, and returns`,
      steps: [{ fault: 'partition', target: 'all-replicas', from: 'leader', hold: `${aheadS}s` }, KILL_LEADER, HEAL],
    },
    usual,
  ];
}

/** After a fix, Patroni needs a loop on the leader and one on each replica to copy the slot, and restarts the replicas. */
function consumerFollows({ consumerSlot, patroni }: Configuration, promises: Promises): Drill[] {
  if (!consumerSlot) return [];
  const steps: Steps = [{ wait: seconds(2 * patroni.loopWaitMs + 5000) }, KILL_LEADER, HEAL];
  const title = "The leader's host dies under a logical consumer";
  return [{ ...hostDies(promises), name: 'consumer-follows', title, steps, consumer: consumerSlot }];
}

/** The unit decides whether a failover follows. The heal starts Patroni, as an administrator would. */
function patroniKilled({ patroni: { ttlMs, loopWaitMs } }: Configuration, promises: Promises): Drill {
  const hold = seconds(ttlMs + 2 * loopWaitMs + 10_000);
  return {
    ...hostDies(promises),
    name: 'patroni-killed',
    title: 'Patroni is killed on the leader',
    steps: [{ fault: 'process', target: 'leader', process: 'patroni', signal: 'kill', hold }, HEAL],
    kind: 'lasting',
  };
}

function switchover({ leaderWithoutSuccessor }: Promises): Drill {
  return {
    name: 'switchover',
    title: 'A planned switchover',
    steps: [{ fault: 'operation', operation: 'switchover', target: 'leader', hold: 'until-failover' }],
    kind: 'other',
    isSurvived: !leaderWithoutSuccessor,
  };
}

function beyondObjectiveMs({ rtoMs }: Objectives): number {
  return rtoMs === undefined ? 0 : Math.min(rtoMs + 2000, LONGEST_HOLD_MS);
}

/** Whatever Patroni does about a fault, it has done by then. An outage begins within ttl, and outlasts the objective. */
export function holdMs({ patroni }: Configuration, objectives: Objectives): number {
  return patroni.ttlMs + Math.max(patroni.loopWaitMs, beyondObjectiveMs(objectives));
}

function standbyLost(hold: string, promises: Promises): Drill {
  return {
    name: 'standby-lost',
    title: 'A standby is lost',
    steps: [{ fault: 'kill', target: 'commit-standby', hold }, HEAL],
    kind: 'lasting',
    isSurvived: promises.writesWithoutNode,
  };
}

function lastingFaults(
  hold: string,
  configuration: Configuration,
  { writesWithoutDcs, dcsSurvivesMember }: Promises,
): Drill[] {
  const { dcsMembers = 0 } = configuration;
  const killDcs = (name: DrillName, title: string, target: string, isSurvived: boolean): Drill => {
    return { name, title, steps: [{ fault: 'kill', target, hold }, HEAL], kind: 'lasting', isSurvived };
  };
  const survivesMember = writesWithoutDcs || dcsSurvivesMember === true;
  return [
    ...(dcsMembers > 0 ? [killDcs('dcs-lost', 'The DCS is lost', 'all-dcs', writesWithoutDcs)] : []),
    ...(dcsMembers > 1
      ? [killDcs('dcs-member-lost', 'One member of the DCS is lost', 'dcs-leader', survivesMember)]
      : []),
    {
      name: 'disk-stalls',
      title: "The leader's disk stalls",
      steps: [{ fault: 'disk-stall', target: 'leader', hold: seconds(holdMs(configuration, {})) }, HEAL],
      kind: 'lasting',
      isSurvived: false,
      noRemedy:
        'No setting reaches this: Patroni goes on renewing its key, and feeding a watchdog. ' +
        'Alert on commits that hang, and power the host off.',
    },
    {
      name: 'postgresql-crashes',
      title: 'PostgreSQL crashes on the leader',
      steps: [{ fault: 'process', target: 'leader', process: 'postmaster', signal: 'kill', hold: 'until-recovered' }],
      kind: 'other',
      isSurvived: true,
      loopShare: 0,
    },
  ];
}

/** A replica learns the leader's position from the DCS: that takes a loop of each, and then the proxy's checks. */
function replicaLags({ nodes, patroni, proxy }: Configuration, { readLagBytes }: Promises): Drill[] {
  if (!proxy || readLagBytes === undefined || nodes.length < 2) return [];
  const limitMb = Number.isFinite(readLagBytes) ? Math.max(LAG_LIMIT_MB, readLagBytes / MIB) : LAG_LIMIT_MB;
  if (limitMb > MOST_LAG_MB) return [];
  // It lasts for three times the limit, since a busy machine answers only half of the queries.
  const surge = { sessions: 1, queriesPerSecond: SURGE_MB_PER_S, wal: '1MB' };
  const noticeMs = 2 * patroni.loopWaitMs + proxy.fall * Math.max(proxy.interMs, proxy.fastinterMs);
  const steps: Steps = [
    { fault: 'replay-pause', target: 'any-replica' },
    { id: 'wal', surge, hold: seconds((3000 * limitMb) / SURGE_MB_PER_S) },
    { heal: 'wal' },
    { wait: seconds(noticeMs + 5000) },
    HEAL,
  ];
  return [{ name: 'replica-lags', title: 'A replica falls behind', steps, kind: 'lasting', isSurvived: true }];
}

/** They begin just before the leader's next cycle, which they would miss otherwise. */
function shortFaults({ patroni, dcsMembers = 0 }: Configuration): Drill[] {
  const short = (name: DrillName, title: string, fault: Steps[number]): Drill => {
    const loopShare = Math.max(0, 1 - 1500 / patroni.loopWaitMs);
    return { name, title, steps: [fault, HEAL, { wait: '5s' }], kind: 'short', isSurvived: true, loopShare };
  };
  const stall = short('short-dcs-stall', 'The DCS stalls for 5 s', { fault: 'pause', target: 'all-dcs', hold: '5s' });
  return [
    short('short-cut', 'The leader loses its network for 3 s', { fault: 'partition', target: 'leader', hold: '3s' }),
    ...(dcsMembers > 0 ? [stall] : []),
  ];
}
