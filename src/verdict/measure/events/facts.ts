import { isConsumer } from '../../../cluster/components/consumer-models.js';
import type { TestFailed } from '../../../history/test-failed.js';
import type {
  Aborted,
  Bootstrap,
  Connections,
  ConsumerRead,
  ConsumerState,
  ContainerState,
  DcsKey,
  DirectWrite,
  EffectiveConfig,
  FaultStage,
  FinalRead,
  Gap,
  HaCycle,
  HistoryEvent,
  LeaderKey,
  Leftovers,
  LogLine,
  LoopDelay,
  MachinePressure,
  Member,
  Phase,
  Probe,
  ProxyServer,
  Read,
  RunPhase,
  RunStart,
  Skipped,
  UntimedConnect,
  VipMove,
  Waited,
  Write,
} from '../../../history/events.js';
import { isOfLoad, type ExtraRoute } from '../../../history/route.js';
import { newClustersOf } from '../failover/new-clusters.js';
import { filtered } from '../../../core/filtered.js';
import { Streaks, type Streak } from '../writes/streaks.js';
import type { Interval } from '../../../core/interval.js';
import type { SiteState } from '../../../history/site.js';
import type { Amcheck, BackgroundLoad, Database, RecoveryLog } from '../../../history/data.js';
import type { ArchiverRead } from '../../../history/cluster-state.js';
import type { ArchiveRestore } from '../../../history/archive-restore.js';
import type { StepStage } from '../../../history/step-stage.js';
import type {
  ClientConnect,
  ClientEnd,
  ClientRead,
  ClientStart,
  ClientWrite,
  StatementError,
} from '../../../history/client.js';
import { isAcknowledged } from '../writes/ledger.js';
import type { Decision, ListedStandbys, NoDecisions } from '../../../history/decision.js';
import type { LogError } from '../../../history/log-error.js';
import type { LogMessage, LogOverflow } from '../../../history/log-message.js';
import { endAtRemoval } from '../harness/removal.js';
import { findSuspensions } from '../harness/suspensions.js';

/**
 * The history by kind, each list in order of time. Built in one pass, so that no check has to walk the whole history.
 */
export interface Facts {
  start: RunStart | null;
  /** The configuration in force when the first fault began. */
  config: EffectiveConfig | null;
  phases: Phase[];
  /** Writes of the load. Those of extra routes are in `extraRoutes`, and in `allWrites`. */
  writes: Write[];
  /** Acknowledged writes that the client may rely on (`isAcknowledged`). */
  acks: Write[];
  ackStreaks: Streak[];
  /** All other writes: failed, or acknowledged with a warning. */
  unacknowledged: Write[];
  /** When the last write attempt began. */
  lastWriteStartMs: number;
  /** The writes of the load and of all extra routes: what the ledger is made of. */
  allWrites: SortedWrites;
  /** The routes that stand beside that of the load, each with its own operations. */
  extraRoutes: readonly RouteWrites[];
  /** Reads of the load. */
  reads: Read[];
  probes: Probe[];
  probesByNode: ReadonlyMap<string, Probe[]>;
  directWrites: DirectWrite[];
  leaderKeys: LeaderKey[];
  dcsKeys: DcsKey[];
  sites: SiteState[];
  /** When another cluster took the place of the one before, as in a major upgrade. */
  newClustersMs: number[];
  members: Member[];
  proxyServers: ProxyServer[];
  vipMoves: VipMove[];
  containers: ContainerState[];
  logs: LogLine[];
  logErrors: LogError[];
  logMessages: LogMessage[];
  logOverflows: LogOverflow[];
  decisions: Decision[];
  noDecisions: NoDecisions[];
  listedStandbys: ListedStandbys[];
  recoveryLogs: RecoveryLog[];
  databases: Database[];
  background: BackgroundLoad[];
  amchecks: Amcheck[];
  faults: FaultStage[];
  steps: StepStage[];
  gaps: Gap[];
  loopDelays: LoopDelay[];
  machine: MachinePressure[];
  /** When patroni-chaos stood still while it should have measured: from the first fault on, if there is one. */
  suspensions: Interval[];
  skippedWrites: Skipped[];
  skippedReads: Skipped[];
  connections: Connections[];
  /** The size of the writers' and the readers' pool together. */
  sessions: number;
  waits: Waited[];
  haCycles: HaCycle[];
  bootstraps: Bootstrap[];
  finalReads: FinalRead[];
  clients: {
    starts: ClientStart[];
    writes: ClientWrite[];
    connects: ClientConnect[];
    ends: ClientEnd[];
    reads: ClientRead[];
    statementErrors: StatementError[];
  };
  untimed: UntimedConnect[];
  archiveRestore: ArchiveRestore | null;
  archivers: readonly ArchiverRead[];
  consumerReads: ConsumerRead[];
  consumerStates: ConsumerState[];
  leftovers: Leftovers[];
  aborted: Aborted | null;
  testFailed: TestFailed | undefined;
  /** The nodes that run PostgreSQL under Patroni. */
  patroniNodes: string[];
  /** Those of them on which the stack turns use_pg_rewind off. */
  nodesWithoutRewind?: string[];
  /** The nodes that keep a copy of the cluster's rows (components/consumer.ts). */
  consumerNodes: string[];
  /** The time of the last event. */
  endMs: number;
  /** The load that counts: from the steady phase to the drain. */
  load: Interval;
  /** When the first fault began, or another step that acts on the cluster; null: there is none. */
  firstFaultMs: number | null;
  /** The rates of the load, if the machine did not sustain those of the scenario. */
  loweredLoad?: Phase['loweredLoad'];
  /** The mean time between two paced writes. */
  writePacingMs: number;
  /** The mean time between two paced reads. */
  readPacingMs: number;
}

/** What the load of one extra route did. */
export interface RouteWrites extends SortedWrites {
  record: ExtraRoute;
  skippedWrites: Skipped[];
  reads: Read[];
  skippedReads: Skipped[];
}

interface Kind {
  events: HistoryEvent[];
  /** The latest time of its events. */
  lastMs: number;
  /** Whether they came in order of time, as they usually do. */
  inOrder: boolean;
}

/** The events by kind. A kind that this version does not know (from a newer history) is kept and ignored. */
class Kinds {
  readonly endMs: number;
  private readonly kinds = new Map<HistoryEvent['kind'], Kind>();

  constructor(events: readonly HistoryEvent[]) {
    // Most events follow one of their own kind, which is kept at hand.
    let name: HistoryEvent['kind'] | undefined;
    let own: Kind = { events: [], lastMs: 0, inOrder: true };
    for (const event of events) {
      if (event.kind !== name) {
        name = event.kind;
        own = this.kindOf(name);
      }
      own.events.push(event);
      if (event.t < own.lastMs) own.inOrder = false;
      else own.lastMs = event.t;
    }
    let endMs = 0;
    for (const { events: list, lastMs, inOrder } of this.kinds.values()) {
      if (!inOrder) list.sort((a, b) => a.t - b.t);
      if (lastMs > endMs) endMs = lastMs;
    }
    this.endMs = endMs;
  }

  private kindOf(name: HistoryEvent['kind']): Kind {
    const known = this.kinds.get(name);
    if (known) return known;
    const kind = { events: [], lastMs: Number.NEGATIVE_INFINITY, inOrder: true };
    this.kinds.set(name, kind);
    return kind;
  }

  of<K extends HistoryEvent['kind']>(kind: K): Extract<HistoryEvent, { kind: K }>[] {
    return (this.kinds.get(kind)?.events ?? []) as Extract<HistoryEvent, { kind: K }>[];
  }
}

/** Indexes a history. Observations during the tear-down are left out: they say nothing about the cluster. */
export function indexFacts(history: readonly HistoryEvent[], fallbackLoad: Load): Facts {
  const events = endAtRemoval(history);
  const kinds = new Kinds(events);
  const [start = null] = kinds.of('run-start');
  const tearDownMs = phaseStart(kinds.of('phase'), 'tear-down') ?? Number.POSITIVE_INFINITY;
  const before = <T extends { t: number }>(list: T[]): T[] => {
    const last = list.at(-1);
    return last === undefined || last.t < tearDownMs ? list : list.filter((event) => event.t < tearDownMs);
  };
  const all = kinds.of('write');
  const probes = before(kinds.of('probe'));
  const loweredLoad = kinds.of('phase').findLast((phase) => phase.loweredLoad)?.loweredLoad;
  const rates = { ...fallbackLoad, ...start?.load, ...loweredLoad };
  const { writesPerSecond, readsPerSecond, writers = 0, readers = 0 } = rates;
  const configs = kinds.of('config');
  const injectedMs = kinds.of('fault')[0]?.t;
  const actedMs = kinds.of('step').find(({ effect }) => effect !== 'none')?.t;
  const firstFaultMs = actedMs !== undefined && actedMs < (injectedMs ?? Infinity) ? actedMs : (injectedMs ?? null);
  const config = configs.findLast(({ t }) => t <= (injectedMs ?? actedMs ?? Infinity)) ?? configs[0] ?? null;
  const hasExtraRoutes = config?.routes !== undefined;
  const writes = sortOut(hasExtraRoutes ? all.filter(isOfLoad) : all);
  const [reads, skipped] = [kinds.of('read'), kinds.of('skipped')];
  const measuredFromMs = firstFaultMs ?? phaseStart(kinds.of('phase'), 'steady') ?? 0;
  const measuredToMs = phaseStart(kinds.of('phase'), 'drain') ?? tearDownMs;
  return {
    start,
    config,
    phases: kinds.of('phase'),
    ...writes,
    allWrites: hasExtraRoutes ? sortOut(all) : writes,
    extraRoutes: (config?.routes ?? []).map((record) => ({
      record,
      ...sortOut(all.filter(({ route }) => route === record.name)),
      skippedWrites: skipped.filter((skip) => skip.route === record.name && !isReaders(skip)),
      reads: reads.filter(({ route }) => route === record.name),
      skippedReads: skipped.filter((skip) => skip.route === record.name && isReaders(skip)),
    })),
    reads: hasExtraRoutes ? reads.filter(isOfLoad) : reads,
    probes,
    probesByNode: Map.groupBy(probes, ({ target }) => target),
    directWrites: before(kinds.of('direct-write')),
    leaderKeys: before(kinds.of('leader-key')),
    dcsKeys: before(kinds.of('dcs-key')),
    sites: before(kinds.of('site')),
    newClustersMs: newClustersOf(before(kinds.of('dcs-key'))),
    members: before(kinds.of('member')),
    proxyServers: before(kinds.of('proxy-server')),
    vipMoves: before(kinds.of('vip')),
    containers: before(kinds.of('container')),
    logs: before(kinds.of('log')),
    logErrors: before(kinds.of('log-error')),
    logMessages: before(kinds.of('log-message')),
    logOverflows: before(kinds.of('log-overflow')),
    decisions: before(kinds.of('decision')),
    noDecisions: kinds.of('no-decisions'),
    listedStandbys: before(kinds.of('listed-standbys')),
    recoveryLogs: before(kinds.of('recovery-log')),
    databases: kinds.of('database'),
    background: kinds.of('background'),
    amchecks: kinds.of('amcheck'),
    faults: kinds.of('fault'),
    gaps: kinds.of('gap'),
    loopDelays: kinds.of('loop-delay'),
    machine: before(kinds.of('machine')),
    suspensions: findSuspensions(events).filter(({ fromMs, toMs }) => toMs > measuredFromMs && fromMs < measuredToMs),
    skippedWrites: skipped.filter((skip) => isOfLoad(skip) && !isReaders(skip)),
    skippedReads: skipped.filter((skip) => isOfLoad(skip) && isReaders(skip)),
    connections: kinds.of('connections'),
    sessions: writers + readers,
    steps: kinds.of('step'),
    waits: kinds.of('waited'),
    haCycles: kinds.of('ha-cycle'),
    bootstraps: kinds.of('bootstrap'),
    finalReads: kinds.of('final-read'),
    archiveRestore: kinds.of('archive-restore')[0] ?? null,
    archivers: kinds.of('archiver-read'),
    clients: {
      starts: kinds.of('client-start'),
      writes: kinds.of('client-write'),
      connects: kinds.of('client-connect'),
      ends: kinds.of('client-end'),
      reads: kinds.of('client-read'),
      statementErrors: kinds.of('statement-error'),
    },
    untimed: kinds.of('untimed-connect'),
    consumerReads: kinds.of('consumer-read'),
    consumerStates: before(kinds.of('consumer')),
    leftovers: kinds.of('leftovers'),
    testFailed: kinds.of('test-failed')[0],
    aborted: kinds.of('aborted')[0] ?? brokenOff(events, kinds.of('phase')),
    patroniNodes: (start?.nodes ?? []).filter((node) => node.role === 'patroni').map((node) => node.name),
    consumerNodes: (start?.nodes ?? []).filter((node) => isConsumer(node.role)).map((node) => node.name),
    endMs: kinds.endMs,
    load: loadWindow(kinds, writes.lastWriteStartMs),
    firstFaultMs,
    loweredLoad,
    writePacingMs: 1000 / writesPerSecond,
    readPacingMs: 1000 / readsPerSecond,
  };
}

/** Whether the readers skipped, by the name of the load. */
function isReaders(skip: Skipped): boolean {
  return skip.src.startsWith('reader');
}

export interface Load {
  writesPerSecond: number;
  readsPerSecond: number;
  writers?: number;
  readers?: number;
}

/** When a phase of the run last began, in ms; undefined: never. */
export function phaseStart(phases: readonly Phase[], name: RunPhase): number | undefined {
  return phases.findLast((phase) => phase.phase === name)?.t;
}

/** Whether the run was broken off before its load and its faults. */
export function neverBegan({ aborted, writes, reads, firstFaultMs }: Facts): boolean {
  return aborted !== null && writes.length === 0 && reads.length === 0 && firstFaultMs === null;
}

/** Whether the run was broken off before any member was asked for its rows. */
export function endedUnread({ aborted, finalReads }: Facts): boolean {
  return aborted !== null && finalReads.length === 0;
}

/** A history that stops before the tear-down was left by a harness that was killed. */
function brokenOff(events: readonly HistoryEvent[], phases: readonly Phase[]): Aborted | null {
  const last = events.at(-1);
  if (!last || phases.some(({ phase }) => phase === 'tear-down')) return null;
  const message = 'the history stops in the middle of the run: the harness was killed';
  return { ...last, kind: 'aborted', reason: 'interrupted', code: 'KILLED', message };
}

/**
 * The load from the steady phase to the drain. Without a drain (the run was aborted) it ends when the last attempt
 * began: attempts under way prove nothing. While all writers hang, the probes of their thread show that it still ran.
 */
function loadWindow(kinds: Kinds, lastStartMs: number): Interval {
  const phases = kinds.of('phase');
  const fromMs = phaseStart(phases, 'steady') ?? kinds.of('write')[0]?.startMs ?? 0;
  const probedMs = Math.min(kinds.of('probe').at(-1)?.startMs ?? 0, kinds.of('aborted')[0]?.t ?? Infinity);
  const toMs = phaseStart(phases, 'drain') ?? phaseStart(phases, 'final-read') ?? Math.max(lastStartMs, probedMs);
  return { fromMs, toMs: Math.max(fromMs, toMs) };
}

type SortedWrites = Pick<Facts, 'writes' | 'acks' | 'ackStreaks' | 'unacknowledged' | 'lastWriteStartMs'>;

function sortOut(writes: Write[]): SortedWrites {
  const streaks = new Streaks();
  const unacknowledged: Write[] = [];
  // One pass over the writes, since each costs as much as a check.
  const acks = filtered(writes, (write) => {
    const isAck = isAcknowledged(write);
    if (isAck) streaks.add(write);
    else unacknowledged.push(write);
    return isAck;
  });
  return { writes, acks, ackStreaks: streaks.all, unacknowledged, lastWriteStartMs: lastStart(writes) };
}

/** When the last attempt began. One that ended before another began is not the last. */
function lastStart(attempts: readonly Write[]): number {
  let lastMs = 0;
  for (let place = attempts.length - 1; place >= 0; place--) {
    const attempt = attempts[place];
    if (!attempt || attempt.t <= lastMs) break;
    lastMs = Math.max(lastMs, attempt.startMs);
  }
  return lastMs;
}
