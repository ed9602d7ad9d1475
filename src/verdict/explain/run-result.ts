import type { VersionStamp } from '../../core/harness-version.js';
import type { Condition } from '../measure/cluster/conditions.js';
import type { RunStart } from '../../history/events.js';
import type { PackagesOfRun } from '../../core/packages.js';
import type { RouteOutcome } from '../measure/routes/route-types.js';
import type { SitePromotion } from '../measure/failover/sites.js';
import type { DataResult } from '../measure/rejoin/data.js';
import type { StepSummary } from '../measure/events/step-summaries.js';
import type { ClientOutcome } from '../measure/routes/clients.js';
import type { ClusterTable } from '../../cluster/topology/cluster-table.js';
import type { NoCluster } from '../../history/no-cluster.js';
import type { BugOfRun } from './known-bugs.js';
import type { RestartNote } from '../measure/cluster/restarts.js';
import type { Adaptation } from '../../scenario/file/schema.js';
import type { Holding } from '../measure/routes/two-holders.js';
import type { NodeError } from '../measure/rejoin/node-errors.js';
import type { Decisions } from './decisions/decisions.js';
import type { Cause } from './explain-cause.js';
import type { HungPool } from '../measure/outage/hung-sessions.js';
import type { Unanswered } from '../measure/outage/unanswered.js';
import type { Difference } from '../../history/cluster-state.js';
import type { TestError } from '../../history/test-failed.js';
import type { HitHost } from '../measure/events/hit-hosts.js';
import type { Placement } from '../../history/placement.js';
import type { Acceptance, OpenQuestion } from '../../scenario/file/files-say.js';
import type { UserOptions } from '../../scenario/file/user-options.js';
import type { OutageSummary } from '../measure/outage/record.js';
import type { SiteCourse } from './site-course.js';
import type { NotTested } from './not-tested.js';
import type { Interval } from '../../core/interval.js';
import type {
  Timings,
  Failover,
  CountEvidence,
  WriteCounts,
  ConsumerCopy,
  FaultSummary,
  Rejoin,
  ReadCounts,
} from '../measure/results.js';
import type { SeenState } from './cause/describe-state.js';
import type { Verdict, Check } from '../checks/result.js';
import type { BrokenPart } from './broken-part.js';
import type { SideOfChange } from '../../scenario/file/side-of-change.js';

/** The result of a run: the contract of run.json. Times in ms since the run began, lengths in ms. */

export interface RunResult extends PackagesOfRun, VersionStamp {
  schemaVersion: 1;
  scenario: string;
  title: string;
  /** The scenario's instruction for on-call; null: none, or it does not fit this run. */
  act: string | null;
  /** The scenario's tags. */
  tags: string[];
  /** What the scenario breaks. */
  broke: BrokenPart;
  reference: string | null;
  /** The scenario's note on a known danger that no setting removes; null: none. */
  hazard: string | null;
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
  /** The parts of the judge that threw. The fields that they would have filled are absent, null or 0. */
  crashes?: Crash[];
  /** Present where the user's test on this run failed. */
  testErrors?: TestError[];
  /** The steps came from a user's test of an application. */
  isApplicationTest?: true;
  /** Present where the configuration of a twin formed no cluster. */
  noCluster?: NoCluster;
  /** The hosts and routes that were made of the user's files. */
  understood?: ClusterTable;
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
  /** It passed, but a later release has retracted that. Its verdict is inconclusive, and its cause says why. */
  isRetracted?: true;
  /** One of them ran already, on the stack of `up`. */
  needsAttach?: true;
  /** Absent where no connection without a timeout was tried. */
  unanswered?: Unanswered;
  /** Absent if no session of the load hung beyond a recovery. */
  hungSessions?: HungPool[];
  /** `cause` and `remedy` in parts: one for each missed expectation that has a cause of its own. */
  causes?: Cause[];
  /** What each observer saw while the harm went on: that of the first cause. Absent in a clean pass, and if the load never began. */
  state?: SeenState;
  /** What only the user can tell. While one is open, no run on these files passes. */
  questions?: OpenQuestion[];
  /** Those of a failed run, whose verdict no answer can change. */
  laterQuestions?: OpenQuestion[];
  /** The weaknesses of the user's files that this run has shown, without missing a limit by them. */
  seen?: NotTested[];
  /** The user's name for the cluster that was copied. */
  scope?: string;
  /** By node: the path of its log in the run directory, where that is not `logs/NODE.log`. */
  logFiles?: Record<string, string>;
  /** The warnings and untested parts that the user's answers have accepted. */
  accepted?: Acceptance[];
  /** Absent where no log was followed. */
  decisions?: Decisions;
  /** What to do about the cause of a failed run. Absent where no rule or hazard has an answer. */
  remedy?: string;
  /** What the nodes logged that do not stream at the end, or did not become the primary. */
  nodeErrors?: NodeError[];
  knownBugs: BugOfRun[];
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
  /** Absent unless the run is one side of a change. */
  sideOf?: SideOfChange;
  /** The options of `run` for a compose project that is not ours. Absent without one. */
  projectOptions?: string;
  /** Where the DCS's leader and the virtual IP were before the fault, if the scenario has a `placement`. */
  placement?: Placement;
  /** The hosts on which the faults killed, froze or cut off programs. */
  hitHosts?: HitHost[];
  /** Absent unless the cluster has sites. */
  sites?: SiteCourse;
  /** In a user's cluster: which host had each virtual IP when. */
  virtualIps?: { address: string; holders: Holding[] }[];
  /** What was changed or left out of the user's own configuration (`patroni-chaos import`). Absent without one. */
  changes?: { at: string; was: string; why: string; name?: string | undefined }[];
  /** How a built-in scenario was fitted to the user's own cluster. Absent where it ran as it is written. */
  adapted?: Adaptation[];
  /** On a user's cluster: what is different in its state after the run. */
  differences?: Difference[];
  /** What makes the numbers better than those of production. */
  conditions: Condition[];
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
  /** All failovers since the first fault, in order of time; `timings` is about the main one. */
  failovers: Failover[];
  /** What each failure has cost each route, driver and service. */
  outages: OutageSummary[];
  /** What else can go wrong in this failure, which this run has not met. Absent if nothing is known. */
  notTested?: NotTested[];
  writes: WriteCounts;
  /** The copies of the ledger outside the cluster. Absent where the topology has none. */
  consumers?: ConsumerCopy[];
  /** Absent where the topology has no standby cluster. */
  sitePromotions?: SitePromotion[];
  reads: ReadCounts;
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
    /** Direct writes to a node that a step had promoted, until Patroni demoted it in time. They are not stale writes. */
    provokedWrites?: number;
  };
  misroutes: { writeSessionsOnReplica: number; readSessionsOnPrimary: number };
  rejoin: Rejoin;
  /** Why the run did not come to its end, with the code of that error; absent if it did. */
  aborted?: { cause: string; code: string };
  checks: Check[];
  /** The events behind the counts above. Absent in older runs. */
  evidence?: CountEvidence;
  harness: {
    /** Maxima: its own connections, new sessions per second at one node, sessions at one server. */
    connections?: { held: number; newPerSecond: number; serverSessions: number | null };
    maxLoopDelayMs: number;
    /** When patroni-chaos stood still. The run then has no timings and no outages. */
    suspensions?: Interval[];
    gaps: number;
    skippedAttempts: number;
    phasesMs: { [phase: string]: number };
    /** Time spent on neither the faults nor the recovery from them: bring-up, steadying, checks, tear-down. */
    overheadMs: number;
    /**
     * Whether the machine could keep up from the first fault on. Absent where it was not measured, and in older runs.
     */
    machine?: {
      measuredMs: number;
      /** The total of all saturated periods of about a second, however few in a row. */
      saturatedMs: number;
      /** The spells that are long enough to slow the cluster's work (measure/harness/machine.ts). */
      spells: Interval[];
      /** When programs were seen to stand still (measure/harness/stalls.ts). Absent if they never were. */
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

export interface Crash {
  part: string;
  message: string;
}
