import type { VersionStamp } from '../../core/harness-version.js';
import type { Condition } from './cluster/conditions.js';
import type { DurationRange } from '../../core/units.js';
import type { RunStart } from '../../history/events.js';
import type { PackagesOfRun } from '../../core/packages.js';
import type { RouteOutcome } from './routes/route-types.js';
import type { SitePromotion } from './failover/sites.js';
import type { DataResult } from './rejoin/data.js';
import type { StepSummary } from './events/step-summaries.js';
import type { ClientOutcome } from './routes/clients.js';
import type { NoCluster } from '../../history/no-cluster.js';
import type { BugOfRun } from './cluster/known-bugs.js';
import type { RestartNote } from './cluster/restarts.js';
import type { Adaptation } from '../../scenario/file/schema.js';
import type { Holding } from './routes/two-holders.js';
import type { NodeError } from './rejoin/node-errors.js';
import type { BrokenLink } from './cause/broken-links.js';
import type { Decisions } from './decisions/decisions.js';
import type { Cause } from './explain-cause.js';
import type { Holdup } from './failover/holdups.js';
import type { HarmKind } from '../hazards/harms.js';
import type { DrillSummary } from './drill/summary.js';
import type { HungPool } from './outage/hung-sessions.js';
import type { Unanswered } from './outage/unanswered.js';
import type { Difference } from '../../history/cluster-state.js';
import type { TestError } from '../../history/test-failed.js';
import type { Placement } from '../../history/placement.js';
import type { Acceptance, OpenQuestion } from '../../scenario/file/files-say.js';
import type { UserOptions } from '../../scenario/file/user-options.js';
import type { OutageSummary } from './outage/record.js';
import type { NotTested } from './not-tested.js';

/** The result of a run: the contract of run.json. Times in ms since the run began, lengths in ms. */

export type CheckVerdict = 'pass' | 'fail' | 'inconclusive';
export type Verdict = CheckVerdict | 'skipped' | 'error';

export const MILESTONES = ['T0', 'T1', 'T2', 'T3', 'T4', 'T5', 'T6', 'T7', 'T8', 'T9'] as const;
export type MilestoneName = (typeof MILESTONES)[number];

export interface Milestone {
  atMs: number;
  /** The observer: `etcd-watch`, `log:patroni2`, `writer-3`. */
  source: string;
  uncertaintyMs: number;
  /** The id of the event that shows it. */
  event: number;
}

/** In order: T0→T3, T3→T4, T4→T6, T6→T7, T7→T8 and heal→T9. */
export const PHASES = ['detection', 'election', 'promotion', 'routing', 'client', 'rejoin'] as const;
export type PhaseName = (typeof PHASES)[number];

export interface PhaseTiming {
  measuredMs: number;
  uncertaintyMs: number;
  /** From the effective configuration; null where no rule bounds it. */
  predictedMinMs: number | null;
  predictedMaxMs: number | null;
  /** The rule, in words with its numbers: "ttl − loop_wait … ttl + 0.5 s (etcd's expiry scan)". */
  rule: string;
}

export interface Interval {
  fromMs: number;
  toMs: number;
}

export interface Timings {
  /** T1 → T8, as a client saw it. 0: no outage. Null: it never ended, or no write was acknowledged. */
  writeOutageMs: number | null;
  writeOutage: Interval | null;
  writeOutagePredicted: DurationRange | null;
  /**
   * Bounds of how long the cluster itself was down. T1 → T8 overestimates it by the pacing of the writes, by that of
   * the attempts at its end, and by the time to open the session that saw the end. Absent in older runs.
   */
  writeOutageBetween?: DurationRange;
  /** The longest of the other write outages since the first fault, in order of time. */
  otherWriteOutages?: Interval[];
  /** The total length of all other write outages, listed or not. */
  otherWriteOutagesMs?: number;
  /**
   * The longest time without a successful read on the read-only port. 0: no outage. Null: it never ended, or no read
   * succeeded.
   */
  readOutageMs: number | null;
  readOutage: Interval | null;
  /** Reads were still down when we healed the fault, so `readOutageMs` is only the least that they take. */
  isReadOutageAtLeast?: true;
  /** All outages of the write path since the first fault; null: no write was acknowledged. Absent in older runs. */
  writeOutages?: OutageTotals | null;
  /** The longest that a write of the load waited, from the first fault on, however it ended. Absent in older runs. */
  longestWriteMs?: number;
  /** With a limit: the longest outage plus the part of each timer that the run happened not to use. */
  worstCase?: { outageMs: number; of: string };
  /** Writes came back only because the fault was healed, and the scenario does not allow for that. */
  isEndless?: true;
  /** A busy machine may have distorted these times. Absent in older runs, and where its load was not measured. */
  isMachineBusy?: boolean;
  /** The load under which these times were taken, if it was lower than the scenario's. */
  loweredWritesPerSecond?: number;
  milestones: Partial<Record<MilestoneName, Milestone>>;
  phases: Partial<Record<PhaseName, PhaseTiming>>;
  /** The phase that took most of the outage and the setting that governs it; null where there was no failover. */
  dominant: { phase: PhaseName; sentence: string } | null;
  /** What the model predicts for other values of the settings that govern the dominant phase. Absent in older runs. */
  whatIf?: WhatIf[];
  /** Only for a fault with `repeat: until-demotion`. */
  harmlessCut?: HarmlessCut;
}

/** How long a fault on the leader may last, if it comes just before an HA cycle. Both lengths err on the safe side. */
export interface HarmlessCut {
  /** From that cycle to the start of the heal, for the longest one without a demotion. Null: none was measured. */
  longestMs: number | null;
  /** The whole length of the one that demoted the leader; null if none did. */
  demotedByMs: number | null;
  /** retry_timeout: by Patroni's manual, shorter trouble causes no demotion. */
  predictedMs: number;
  cuts: number;
}

/** The count and lengths of several outages. */
export interface OutageTotals {
  count: number;
  longestMs: number;
  totalMs: number;
  /** Whether the last outage was still going on when the load ended; its length is then what was seen of it. */
  downAtEnd: boolean;
  /** One of them did not end by itself, so these lengths are only lower bounds. Absent in older runs. */
  isAtLeast?: true;
}

/** How long a failover took and why. */
export type FailoverTimings = Pick<
  Timings,
  'writeOutageMs' | 'writeOutage' | 'writeOutagePredicted' | 'writeOutageBetween' | 'milestones' | 'phases' | 'dominant'
>;

/** One failover of a run. Its fields mean the same as those of `timings`, for this failover alone. */
export interface Failover extends FailoverTimings {
  leaderBefore: string | null;
  /** Equal to `leaderBefore` if that node lost the leader key and took it again. Null: no node took the key. */
  leaderAfter: string | null;
  /** Present if `leaderAfter` took the leader key and stayed a standby. */
  wasPromoted?: false;
  timelineBefore: number | null;
  timelineAfter: number | null;
}

/** The predictions for each value of one setting, with all other settings as they were. */
export interface WhatIf {
  /** The name that its program gives it: `ttl`. */
  setting: string;
  /** What a smaller value costs, in words. */
  cost: string;
  rows: {
    value: string;
    /** Whether this is the value of the run. */
    inForce: boolean;
    /** The dominant phase. */
    phase: DurationRange;
    /** T1 → T8. */
    outage: DurationRange;
  }[];
}

/** Ids of the first events behind each count. */
export interface CountEvidence {
  lost: number[];
  recovered: number[];
  indeterminate: number[];
  unexpected: number[];
  staleWrites: number[];
  /** The rightful leader's acknowledgement that made them stale. */
  staleWitness: number[];
  misroutedWrites: number[];
  lateReadsOnPrimary: number[];
}

export interface WriteCounts {
  attempted: number;
  acknowledged: number;
  rejected: number;
  indeterminate: number;
  /** Acknowledged but missing at the end. */
  lost: number;
  /** Indeterminate but present at the end. */
  recovered: number;
  /** Rejected or never attempted, but present at the end. */
  unexpected: number;
  /** Present more than once. */
  duplicated: number;
  /** Absent where no such commit was seen, and in older runs. */
  cancelled?: CancelledCounts;
  /**
   * Acknowledged without a synchronous standby, in synchronous mode that is not strict. Absent in other modes, where
   * the DCS was not seen, and in older runs.
   */
  withoutStandby?: number;
}

/**
 * Commits that returned as a success with a warning, since their wait for the synchronous standby was cancelled. They
 * are of any session, and count neither as `acknowledged` nor as `lost` above.
 */
export interface CancelledCounts {
  count: number;
  /** Missing at the end. */
  lost: number;
  /** Not known to be present or missing at the end. */
  unknown: number;
}

/** A copy of the ledger outside the cluster, such as that of a logical subscriber. Null: it could not be compared. */
export interface ConsumerCopy {
  node: string;
  rows: number | null;
  /** Rows that the final leader has and the copy has not. */
  missed: number | null;
  /** Rows that are in the copy more often than at the final leader. */
  doubled: number | null;
  /** Rows that the copy has and the final leader has not: the cluster lost them. */
  ahead: number | null;
  /** The most that it was behind the acknowledged writes from the first fault on. Null: not observed. */
  maxLagMs: number | null;
  /** From the first write that the new leader acknowledged until the copy had it. Null: no failover, or never. */
  resumedMs: number | null;
}

/** Something other than the cluster that may have caused what a check found. */
export interface Doubt {
  /**
   * `lapse`: a fault ended before its heal. `measurement`: an observer was blind, or the harness was late.
   * `configuration`: the test cluster lacks a part of the user's.
   */
  kind: 'load' | 'measurement' | 'lapse' | 'interruption' | 'abort' | 'configuration';
  reason: string;
  /** The most that it can have added to a time. Absent: it can explain all of the finding. */
  explainsMs?: number;
  evidence?: number[];
}

export interface Check {
  name: string;
  verdict: CheckVerdict;
  expected: string;
  measured: string;
  /** Ids of the first few events that prove it. */
  evidence: number[];
  /** For a fail or inconclusive: the cause in one sentence. */
  reason?: string;
  /** For a check of several limits, such as those of each client: each with its own result. */
  limits?: (Pick<Check, 'name' | 'verdict' | 'expected' | 'measured'> & { client?: string })[];
  /** For a time that was too long: by at least how much. */
  excessMs?: number;
  /** For `write-outage`: the promotion itself came after the limit, so no other route would have met it. */
  isMissedOnAnyRoute?: true;
  /** For an inconclusive check: what it found, before its doubts were weighed. */
  found?: Pick<Check, 'verdict' | 'reason'>;
  /** Also those that explain too little to turn the verdict. */
  doubts?: Doubt[];
  /** For a check that is about several kinds of harm: those that have failed it. */
  harms?: HarmKind[];
  /** The machine could not keep up, which may explain the failure; the verdict is therefore inconclusive. */
  explainedByMachine?: true;
  /** It is inconclusive, but its doubt can turn no result, so the verdict of the run does not depend on it. */
  isNote?: true;
  /** It would be a fail, but for the machine. */
  failedOnBusyMachine?: true;
  /** It would be a fail, but this known hazard explains it, and the scenario has `knownHazards: pass`. */
  hazard?: string;
}

export interface FaultSummary {
  fault: string;
  /** For the fault `operation`: `switchover`. Absent in older runs. */
  operation?: string;
  target: string;
  node: string;
  /** The fault was done once, to the host of that node, on which this one runs too. */
  beside?: string;
  /** The id of its step, if that has one. */
  id?: string;
  /** When it was proven to be in force; null: it never was. */
  effectiveAtMs: number | null;
  /** When its heal began; null: it had none. Absent in older runs. */
  healingAtMs?: number | null;
  healedAtMs: number | null;
  /** At `healedAtMs` the fault was over, but its program was not back. */
  isStillDown?: true;
  proof: string;
}

/**
 * `operation`: an administrator's action on the cluster. `node`: a node that the scenario names, whatever its role.
 * `nothing`: no fault.
 */
export const BROKEN_PARTS = [
  'leader',
  'replica',
  'sync-standby',
  'dcs',
  'proxy',
  'network',
  'several',
  'operation',
  'node',
  'nothing',
] as const;
export type BrokenPart = (typeof BROKEN_PARTS)[number];

export interface Rejoin {
  node: string | null;
  /** `unknown`: nothing shows how it came back or, where `ms` is null, whether it did. */
  means: 'rewind' | 'basebackup' | 'restart' | 'none' | 'unknown';
  /** For unknown means: its WAL went beyond the fork of the timelines, so a restart cannot have been enough. */
  hadDiverged?: true;
  /** For unknown means: its logs were read, and had no line that Patroni writes at level INFO. */
  lacksInfoLines?: true;
  /** It has the tag `nostream`, and follows by the archive. */
  followsArchive?: true;
  /** From the heal (for an operation: from its call) until it streams again, in ms; null: it did not come back. */
  ms: number | null;
  /** How much of `ms` its PostgreSQL needed to end a shutdown from before the heal. Absent: there was none. */
  shutdownMs?: number;
  /** Why it did not come back, as a clause. Absent where it did, where nothing tells, and in older runs. */
  reason?: string;
  /** Every member but the leader is stuck, so in strict synchronous mode writes never came back. */
  lacksStandby?: true;
  /** Ids of the log lines that show it. */
  evidence: number[];
}

export interface RunResult extends PackagesOfRun, VersionStamp {
  schemaVersion: 1;
  scenario: string;
  title: string;
  /** The scenario's instruction for on-call; null: none, or it does not fit this run. Absent in older runs. */
  act?: string | null;
  /** The scenario's tags. Absent in older runs. */
  tags?: string[];
  /** What the scenario breaks. Absent in older runs. */
  broke?: BrokenPart;
  reference: string | null;
  /** The scenario's note on a known danger that no setting removes; null: none. Absent in older runs. */
  hazard?: string | null;
  seed: number;
  profile: string;
  /** The replication mode that the scenario or the command line chose. Absent where none did, and in older runs. */
  replication?: string;
  verdict: Verdict;
  /** The result in one sentence. */
  headline: string;
  /** What else happened, in short sentences. Absent in older runs, whose headline has them. */
  details?: string;
  /** Those sentences of `details` that tell of something unusual. */
  notes?: string[];
  /** The upper limit by which the write outage was judged, where that was a time. */
  limitsMs?: { writeOutage: number };
  /** Why it is not a pass, in one sentence; null for a pass. */
  cause: string | null;
  interrupted: boolean;
  /** Present where the user's test on this run failed. */
  testErrors?: TestError[];
  /** The steps came from a user's test of an application. */
  isApplicationTest?: true;
  /** Present where the configuration of a twin formed no cluster. */
  noCluster?: NoCluster;
  ignoredLines?: RunStart['ignoredLines'];
  startedAt: string;
  durationMs: number;
  versions: RunStart['versions'];
  /** The machine that the containers ran on. Absent in older runs, as is its name, and where no stack came up. */
  host?: { name?: string; cores: number; memoryBytes: number; architecture: string; docker: string };
  /** The route of the load: its name in the topology, its router and endpoints. Absent in older runs. */
  route?: { name: string; router: string; write: string; read: string };
  /** With several routes in one run: each of them, the shortest outage first. Absent otherwise. */
  routes?: RouteOutcome[];
  /** The clients with real drivers, the worst first. Absent where the run had none. */
  clients?: ClientOutcome[];
  /** What `--clients` said. */
  clientsOption?: string;
  /** The options that repeat the run with its services. */
  serviceOptions?: string;
  /** One of them ran already, on the stack of `up`. */
  needsAttach?: true;
  /** Absent where no connection without a timeout was tried. */
  unanswered?: Unanswered;
  /** Absent if no session of the load hung beyond a recovery. */
  hungSessions?: HungPool[];
  /** Of a run that failed for an outage: the link that broke first, and then the one that cost most time. */
  brokenLinks?: BrokenLink[];
  /** `cause` and `remedy` in parts: one for each missed expectation that has a cause of its own. */
  causes?: Cause[];
  /** What only the user can tell. While one is open, no run on these files passes. */
  questions?: OpenQuestion[];
  /** Those of a failed run, whose verdict no answer can change. */
  laterQuestions?: OpenQuestion[];
  /** The weaknesses of the user's files that this run has shown, without missing a limit by them. */
  seen?: NotTested[];
  /** The user's name for each node of the test cluster. All other fields have the latter's own names. */
  nodeNames?: Record<string, string>;
  /** The warnings and untested parts that the user's answers have accepted. */
  accepted?: Acceptance[];
  /** Absent where no log was followed. */
  decisions?: Decisions;
  /** What to do about the cause of a failed run. Absent where no rule or hazard has an answer. */
  remedy?: string;
  /** What kept each node from leading in the worst outage. Absent after a failover that took its usual course. */
  holdups?: Holdup[];
  /** What the nodes logged that do not stream at the end, or did not become the primary. */
  nodeErrors?: NodeError[];
  knownBugs?: BugOfRun[];
  /** Says that this Patroni does not support this PostgreSQL. Absent for a supported pair, and in older runs. */
  unsupportedVersions?: string;
  /** A sentence if Patroni or PostgreSQL is newer than the releases with which patroni-chaos was tested. */
  untestedVersions?: string;
  /** Absent unless a program of a user's configuration was killed that may not be restarted. */
  restart?: RestartNote;
  /** The stack file that the command line chose. Absent where it chose none. */
  stackFile?: string;
  /** What `--config`, `--set`, `--rto` and `--rpo` said. */
  userOptions?: UserOptions;
  /** The options of `run` for a compose project that is not ours. Absent without one. */
  projectOptions?: string;
  /** Where the DCS's leader and the virtual IP were before the fault, if the scenario has a `placement`. */
  placement?: Placement;
  /** In a user's cluster: which host had each virtual IP when. */
  virtualIps?: { address: string; holders: Holding[] }[];
  /** What was changed or left out of the user's own configuration (`patroni-chaos import`). Absent without one. */
  changes?: { at: string; was: string; why: string; name?: string | undefined }[];
  /** How a built-in scenario was fitted to the user's own cluster. Absent where it ran as it is written. */
  adapted?: Adaptation[];
  /** On a user's cluster: what is different in its state after the run. */
  differences?: Difference[];
  /** What makes the numbers better than those of production. Absent in older runs. */
  conditions?: Condition[];
  /** With data or a background load, and on a user's project. */
  data?: DataResult;
  /** The data and the background load, as options of a command. */
  dataOptions?: string;
  /** The settings in force, by name ("ttl": "20 s"), for the report. */
  settings: { [name: string]: string };
  faults: FaultSummary[];
  steps?: StepSummary[];
  leader: { before: string | null; after: string | null; timelineBefore: number | null; timelineAfter: number | null };
  timings: Timings;
  /**
   * All failovers since the first fault, in order of time; `timings` is about the main one. Absent in older runs.
   */
  failovers?: Failover[];
  /** What each failure has cost each route, driver and service. Absent in older runs. */
  outages?: OutageSummary[];
  /** What else can go wrong in this failure, which this run has not met. Absent if nothing is known. */
  notTested?: NotTested[];
  writes: WriteCounts;
  /** The copies of the ledger outside the cluster. Absent where the topology has none. */
  consumers?: ConsumerCopy[];
  /** Absent where the topology has no standby cluster. */
  sitePromotions?: SitePromotion[];
  reads: { attempted: number; succeeded: number; byNode: { [node: string]: number }; maxStalenessMs: number | null };
  /**
   * `staleWrites`: writes that a second primary acknowledged (writes/split-brain.ts). `routedStaleWrites`:
   * those of them that came through the read-write port. `dualWritableMs`: how long two nodes took writes, in all.
   * `unit`: the systemd unit that had left the old leader's Patroni down.
   */
  splitBrain: {
    staleWrites: number;
    routedStaleWrites: number;
    dualWritableMs: number;
    nodes: string[];
    unit?: string;
  };
  misroutes: { writeSessionsOnReplica: number; readSessionsOnPrimary: number };
  rejoin: Rejoin;
  /** Only with `expect.drill`. */
  drill?: DrillSummary;
  checks: Check[];
  /** The events behind the counts above. Absent in older runs. */
  evidence?: CountEvidence;
  harness: {
    /** Maxima: its own connections, new sessions per second at one node, sessions at one server. */
    connections?: { held: number; newPerSecond: number; serverSessions: number | null };
    maxLoopDelayMs: number;
    gaps: number;
    skippedAttempts: number;
    phasesMs: { [phase: string]: number };
    /** Time spent on neither the faults nor the recovery from them: bring-up, steadying, checks, tear-down. */
    overheadMs: number;
    /** How long the stack had been coming up before the run began; not part of `overheadMs`. */
    aheadMs?: number;
    /**
     * Whether the machine could keep up from the first fault on. Absent where it was not measured, and in older runs.
     */
    machine?: {
      measuredMs: number;
      /** The total of all saturated periods of about a second, however few in a row. */
      saturatedMs: number;
      /** The spells that are long enough to slow the cluster's work (judge/harness/machine.ts). */
      spells: Interval[];
      /** When programs were seen to stand still (judge/harness/stalls.ts). Absent if they never were. */
      stalls?: Interval[];
      /** The total of the periods in which the engine's load could not be read; absent without one. */
      unknownMs?: number;
      /** With `unknownMs`: the spells in which the machine was saturated or may have been. */
      doubtfulSpells?: Interval[];
      /** The worst share of any period of about a second, 0 to 1: the highest; for `idleShare`, the lowest. */
      cpuStalledShare?: number;
      ioStalledShare?: number;
      stealShare?: number;
      idleShare?: number;
    };
  };
}
