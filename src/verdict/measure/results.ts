import type { FixAdvice } from '../../scenario/file/files-say.js';
import type { DurationRange } from '../../core/units.js';
import type { Interval } from '../../core/interval.js';
import type { PhaseName } from '../model/phases.js';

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

export interface PhaseTiming {
  measuredMs: number;
  uncertaintyMs: number;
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
  /**
   * The longest time without a successful read on the read-only port. 0: no outage. Null: it never ended, or no read
   * succeeded.
   */
  readOutageMs: number | null;
  readOutage: Interval | null;
  /** All outages of the write path since the first fault; null: no write was acknowledged. */
  writeOutages: OutageTotals | null;
  /** The longest that a write of the load waited, from the first fault on, however it ended. Absent in older runs. */
  longestWriteMs?: number;
  /** A busy machine may have distorted these times. Absent in older runs, and where its load was not measured. */
  isMachineBusy?: boolean;
  /** The load under which these times were taken, if it was lower than the scenario's. */
  loweredWritesPerSecond?: number;
  milestones: Partial<Record<MilestoneName, Milestone>>;
  phases: Partial<Record<PhaseName, PhaseTiming>>;
  /** The changes of timers that would shorten the outage most. Only in a run that has no limit for it. */
  quickest?: FixAdvice;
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

/** The count and lengths of several outages. If the record of one has an `end`, the lengths are lower bounds. */
export interface OutageTotals {
  count: number;
  longestMs: number;
  totalMs: number;
}

/** How long a failover took and why. */
export type FailoverTimings = Pick<
  Timings,
  'writeOutageMs' | 'writeOutage' | 'writeOutagePredicted' | 'writeOutageBetween' | 'milestones' | 'phases'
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
  /** Absent where no direct write is missing, and in older runs. */
  erased?: ErasedWrites;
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
  /** What `ms` counts from. Absent in older runs, and for a member that kept its stream. */
  since?: 'heal' | 'call' | 'fault' | 'leaving';
  /** How much of `ms` its PostgreSQL needed to end a shutdown from before the heal. Absent: there was none. */
  shutdownMs?: number;
  /** Why it did not come back, as a clause. Absent where it did, where nothing tells, and in older runs. */
  reason?: string;
  /** Every member but the leader is stuck, so in strict synchronous mode writes never came back. */
  lacksStandby?: true;
  /** Ids of the log lines that show it. */
  evidence: number[];
}

export interface ReadCounts {
  attempted: number;
  succeeded: number;
  byNode: { [node: string]: number };
  maxStalenessMs: number | null;
}

/** Acknowledged writes that our probes sent directly to a node, and that are missing at the end. No limit counts them. */
export interface ErasedWrites {
  count: number;
  /** Those of them that a node acknowledged while another one was the primary too. */
  ofSecondPrimary: number;
  /** The longest time over which one old leader acknowledged them. */
  spanMs?: number | undefined;
}
