import type { Wait } from '../core/open-waits.js';
import type { ClientEvent } from './client.js';
import type { ConsumerRead, ConsumerState } from './consumer.js';
import type { Decision, ListedStandbys, NoDecisions } from './decision.js';
import type { EffectiveConfig } from './effective-config.js';
import type { FaultStage } from './fault-stage.js';
import type { FinalRead } from './final-read.js';
import type { Connections, LoopDelay, MachinePressure, Skipped } from './health.js';
import type { LogTag } from './log-tag.js';
import type { SiteState } from './site.js';
import type { DataEvent } from './data.js';
import type { ArchiveRestore } from './archive-restore.js';
import type { StepStage } from './step-stage.js';
import type { ClusterProblem, NoCluster } from './no-cluster.js';
import type { ArchiverRead, StateCompared } from './cluster-state.js';
import type { LogError } from './log-error.js';
import type { LogMessage, LogOverflow } from './log-message.js';
import type { PlacementRead } from './placement.js';
import type { TestFailed } from './test-failed.js';

export type { Connections, LoopDelay, MachinePressure, Skipped };
export type { ConsumerRead, ConsumerState } from './consumer.js';
export type { EffectiveConfig } from './effective-config.js';
export type { FaultOutcome, FaultStage } from './fault-stage.js';
export type { FinalRead } from './final-read.js';
export type { LogTag };

/**
 * The event union. Everything that happens in a run is one of these events, on one clock.
 * Times are milliseconds since the run began (see core/clock); recording never judges.
 */

export interface Base {
  /** Position in the history, from 1. Checks quote it as evidence. */
  id: number;
  /** When it happened, in ms since the run began. For an operation: when it ended. */
  t: number;
  /** Uncertainty of `t` in ms: it happened at most this long before (for log lines: around) `t`. */
  unc: number;
  /** The source: `writer-3`, `etcd-watch`, `haproxy-stats`, `log:patroni1`, `fault:kill` … */
  src: string;
  /** Only in the first event: the release of patroni-chaos that recorded the history. Absent before 0.9.0. */
  harnessVersion?: string;
}

/** `rejected`: certainly not applied. `indeterminate`: may or may not have been applied. */
export type Outcome = 'ok' | 'rejected' | 'indeterminate';

export type RunPhase = 'bring-up' | 'steady' | 'faults' | 'recover' | 'drain' | 'final-read' | 'tear-down';

export interface RunStart extends Base {
  kind: 'run-start';
  scenario: string;
  seed: number;
  profile: string;
  /** Wall-clock time of t = 0, as ISO time in UTC. */
  startedAt: string;
  versions: { patroni: string; postgresql: string; [program: string]: string };
  /** The priority of the harness; below 0 it was raised. Absent in older histories. */
  nice?: number;
  /** Whether an earlier run had used the stack. Absent in older histories. */
  isReused?: boolean;
  /** The machine of the Docker engine; absent in older histories, and in a run on hosts. */
  host?: { name?: string; cores: number; memoryBytes: number; architecture: string; docker: string };
  /** Nodes with the same `host` are programs of one host. */
  nodes: { name: string; role: string; ip: string; site?: string; host?: string }[];
  load: { writesPerSecond: number; readsPerSecond: number; writers?: number; readers?: number };
  /** The stack was up before the run began, so the history lacks the log lines of its bring-up. */
  wasUp?: boolean;
  /** The lines of the user's files that the programs of a twin go on without. */
  ignoredLines?: ClusterProblem[];
}

export interface Phase extends Base {
  kind: 'phase';
  phase: RunPhase;
  /** For `faults` with a random phase of the leader's HA loop: delay after the end of an HA cycle. */
  loopOffsetMs?: number;
  /** For `steady`: the rates from now on, since the machine did not sustain those of the scenario. */
  loweredLoad?: { writesPerSecond: number; readsPerSecond: number };
}

interface Operation extends Base {
  /** When the attempt began; `t` is when it ended. */
  startMs: number;
  outcome: Outcome;
  /** The node that answered, as it names itself (current_setting('chaos.node')). */
  node?: string;
  inRecovery?: boolean;
  /** The stage reached. A failure while connecting is always a rejection. */
  stage: 'connect' | 'execute';
  /** SQLSTATE, system code or our own (ECONNREFUSED, ECONNRESET, TIMEOUT …). */
  code?: string;
  message?: string;
}

/** One attempt to insert the row (writer, seq) through the read-write port. */
export interface Write extends Operation {
  kind: 'write';
  /** The route that it took, where that stands beside the one of the load. */
  route?: string;
  writer: number;
  seq: number;
  /** For a failed statement: its number on the session, from 1. */
  nth?: number;
  /** Only in older histories: the host that was asked by itself, past the list that a client of this route is given. */
  host?: string;
  /** It was acknowledged on a session that no client of the route would have got. It ends no outage. */
  isUnserved?: true;
  /** Through a list of hosts: when the one that let the session in was tried. The pass over the list began before. */
  askedMs?: number;
  /** For an acknowledged write that was the first on its session: when the server began to answer that session. */
  firstByteMs?: number;
  /** For the last acknowledged write before an outage, of a slow load: until when writes were served, by estimate. */
  servedUntilMs?: number;
  /** Timeline and LSN at which it was acknowledged. */
  timeline?: number;
  lsn?: string;
  /** Acknowledged with the warning that the wait for the synchronous standby was cancelled: maybe on one node only. */
  localOnly?: boolean;
}

/** The other side has closed a session of the load. Only `watch` records it: its next write may come 200 ms later. */
export interface SessionLost extends Base {
  kind: 'session-lost';
  writer: number;
}

/** One attempt to connect. `t` is when it ended. */
export interface ConnectAttempt extends Base {
  startMs: number;
  /** `unanswered`: it still waited when its load ended. */
  outcome: 'ok' | 'failed' | 'unanswered';
}

/** A connection without a timeout, begun during an outage. It is `ok` with the first byte of an answer. */
export interface UntimedConnect extends ConnectAttempt {
  kind: 'untimed-connect';
  port: 'write' | 'read';
  /** The route that it took, where that stands beside the one of the load. */
  route?: string;
}

/** One attempt to read through the read-only port. */
export interface Read extends Operation {
  kind: 'read';
  /** The route that it took, where that stands beside the one of the load. */
  route?: string;
  reader: number;
  /** When the newest row that it saw had been sent, in ms since the run began; null for an empty table. */
  newestSentMs?: number | null;
  /** If a primary answered: when its session was opened. Absent in older histories. */
  openedMs?: number;
}

/** One probe of a node, past all routes. */
export interface Probe extends Operation {
  kind: 'probe';
  /** The node that was probed. */
  target: string;
  timeline?: number;
  /** Write position of a primary, replay position of a replica. */
  lsn?: string;
  receivedLsn?: string | null;
  /** State of its walreceiver (`streaming`); null if it has none. */
  walReceiver?: string | null;
  /** Sessions at that server in the database of the load, that of the probe included. */
  sessions?: number;
}

/** One small write to a node, past all routes. Shows whether the node takes writes. */
export interface DirectWrite extends Operation {
  kind: 'direct-write';
  target: string;
  seq: number;
  timeline?: number;
  /** Lower bound, by the clock of the node, of when it executed the write. The answer may have been long delayed. */
  notBeforeMs?: number;
  /** As that of a `Write`. */
  localOnly?: boolean;
}

/** A change of the leader key in the DCS. `delete` covers a released and an expired key. */
export interface LeaderKey extends Base {
  kind: 'leader-key';
  op: 'put' | 'delete';
  holder?: string;
  /** Puts that only refresh the same holder are not recorded. */
  revision?: string;
}

/** A change of another key of the cluster: members/…, sync, failsafe, history, config, initialize. */
export interface DcsKey extends Base {
  kind: 'dcs-key';
  key: string;
  op: 'put' | 'delete';
  /** It is masked, so it must never be written back to a DCS. */
  value?: string;
}

/** A change of what a member reports over REST. */
export interface Member extends Base {
  kind: 'member';
  node: string;
  reachable: boolean;
  role?: string;
  state?: string;
  timeline?: number;
  replicationState?: string;
  /** It has the tag `nostream`, and restores WAL from the archive. */
  followsArchive?: true;
  /** Those of its tags that Patroni acts on. Absent if it has none, and in older histories. */
  tags?: { [name: string]: string };
  /** For how long it had not read its DCS. Only `watch` records it, of a leader that has just lost its key. */
  dcsUnseenMs?: number;
}

/** A change of a server in a HAProxy backend. */
export interface ProxyServer extends Base {
  kind: 'proxy-server';
  proxy: string;
  backend: 'postgres_rw' | 'postgres_ro';
  /** The backend's port in the container. */
  port: string;
  server: string;
  up: boolean;
  /** The state as HAProxy words it: `UP 1/2`, `L7STS/503`, `Layer4 timeout` … */
  detail: string;
}

/** A moving address came to a node, or left it. It also leaves with the container, which has no event of this kind. */
export interface VipMove extends Base {
  kind: 'vip';
  node: string;
  address: string;
  held: boolean;
}

export interface ContainerState extends Base {
  kind: 'container';
  node: string;
  action: string;
  exitCode?: number;
}

/** A log line that is relevant to the checks. All lines are in logs/. */
export interface LogLine extends Base {
  kind: 'log';
  node: string;
  tag: LogTag;
  line: string;
}

/** An observer was blind for a reason other than the fault. */
export interface Gap extends Base {
  kind: 'gap';
  observer: string;
  node?: string;
  /** The site whose DCS it watched. */
  site?: string;
  /** Start of the gap; `t` is its end. */
  fromMs: number;
  reason: string;
  /** No line of the node's log was read in the whole run. */
  isEmptyLog?: true;
  /** The members of the DCS held an election meanwhile, as its term shows. */
  hasElected?: true;
}

/** Leftovers found by our labels: rules and stopped processes after the heal, the rest after the tear-down. */
export interface Leftovers extends Base {
  kind: 'leftovers';
  items: string[];
  /** The items are steps of the tear-down that failed, not things that were found afterwards. */
  isUnfinished?: true;
}

/** How the cluster was made, recorded before the load begins. */
export interface Bootstrap extends Base {
  kind: 'bootstrap';
  /** Keys named `initialize` under the prefix of the cluster; each holds a system identifier. */
  initialize: string[];
  /** System identifier of PostgreSQL on each node. All nodes should be copies of one initdb. */
  systems: { [node: string]: string };
  /** Replication slots on the leader. */
  slots: { name: string; active: boolean }[];
  /** For each node, PostgreSQL's limits and timers that a log line can be about. Absent in older histories. */
  parameters?: { [node: string]: { [name: string]: string } };
}

/** A wait of the runner for a state of the cluster, and whether it was reached. */
export interface Waited extends Base {
  kind: 'waited';
  /** `failover`, `recovered`, `routes`, `reads`, `caught-up`, `consumer-caught-up`, `worst-moment`, `hold`. */
  what: string;
  fromMs: number;
  reached: boolean;
  /** The state that was last seen. */
  saw: string;
  /** The node that was not waited for, since it stays out as the scenario expects. */
  without?: string;
  /** The runner gave up before its deadline, since the run had already failed and nothing moved any more. */
  isCutShort?: true;
}

/** The run has been silent for a while, and says what it waits for. The judge does not read this. */
interface Waiting extends Base, Wait {
  kind: 'waiting';
  fromMs: number;
}

/** The end of an HA cycle in which the leader has renewed its key. Only a fault that is repeated records it. */
export interface HaCycle extends Base {
  kind: 'ha-cycle';
  node: string;
}

/** A fault waits for what it is to hit, such as the next commit. Its stage `effective` follows when it has. */
interface FaultArmed extends Base, Pick<FaultStage, 'injection' | 'fault' | 'node'> {
  kind: 'fault-armed';
}

/** The end of the history of a run that was broken off. */
export interface Aborted extends Base {
  kind: 'aborted';
  /** `inconclusive`: the machine did not carry the load, or the run could not go on after a fault. */
  reason: 'interrupted' | 'error' | 'skipped' | 'inconclusive';
  code: string;
  message: string;
  noCluster?: NoCluster;
}

export type HistoryEvent =
  | RunStart
  | Phase
  | EffectiveConfig
  | Write
  | Read
  | UntimedConnect
  | Probe
  | DirectWrite
  | LeaderKey
  | DcsKey
  | SiteState
  | Member
  | ProxyServer
  | VipMove
  | PlacementRead
  | ContainerState
  | LogLine
  | LogError
  | LogMessage
  | LogOverflow
  | Decision
  | NoDecisions
  | ListedStandbys
  | FaultStage
  | StepStage
  | Gap
  | LoopDelay
  | MachinePressure
  | Skipped
  | Connections
  | FinalRead
  | ClientEvent
  | ConsumerState
  | ConsumerRead
  | ArchiveRestore
  | Leftovers
  | StateCompared
  | ArchiverRead
  | Bootstrap
  | DataEvent
  | Waited
  | Waiting
  | HaCycle
  | FaultArmed
  | Aborted
  | TestFailed
  | SessionLost;

type WithoutId<E> = E extends HistoryEvent ? Omit<E, 'id'> : never;

/** An event before the recorder has numbered it. */
export type NewEvent = WithoutId<HistoryEvent>;

/** Receives the events of actors and observers. */
export type RecordEvent = (event: NewEvent) => void;
