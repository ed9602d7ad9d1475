import type { Questions, UntestedPart, ObjectiveName, Untested } from '../rules/weigh/standard.js';
import type { VersionStamp } from '../core/harness-version.js';
import type { Assumption, NextStep } from '../cluster/source/origin.js';
import type { Severity } from '../deployment/fix.js';
import type { Difference } from '../history/cluster-state.js';
import type { RunStart } from '../history/events.js';
import type { Sign } from '../history/no-cluster.js';
import type { Placement } from '../history/placement.js';
import type { ScriptStep } from '../run/rehearsal/script/shell.js';
import type { FileList } from '../deployment/sources/folder/file-list.js';
import type { Verdict } from '../verdict/checks/result.js';
import type { HarmKind } from '../verdict/hazards/harms.js';
import type { ClusterPicture } from './cluster/describe.js';
import type { CancelledCounts } from '../verdict/measure/results.js';
import type { Situation } from '../rules/rule.js';
import type { FailedPart } from '../verdict/checks/result.js';

/** The result of an audit: the contract of audit.json. Paths of runs are relative to its directory. */

/** What the checks of one run say of one kind of harm. */
export interface Measure {
  kind: HarmKind;
  value: number;
  unit: 'ms' | 'writes' | 'sessions' | 'times';
  /** In a few words: "38.2 s", "41 writes". */
  short: string;
  /** As a clause. */
  text: string;
  /** A check has failed for it. */
  isHarm: boolean;
  /** What that check says on the run's own page. */
  reason?: string | undefined;
  /** Only the heal ended it, so in production it lasts until a person acts. */
  lastsUntilHeal?: boolean;
  /** Of another `outage` that was going on when the heal began: `value` is only the least that it takes. */
  isHealed?: true;
  /** Of an `outage` that is a harm: whether its run explains it by the timers that ran. */
  isOfTimers?: boolean;
  /** Of an `outage`: a crash recovery took much of it. */
  isOfRecovery?: true;
  /** Of a `loss`, as a clause: the direct writes that are missing. `value` does not count them. */
  erased?: string;
  /** Of an `outage` whose end the run did not see. */
  unended?: 'for-good' | 'cut-short' | undefined;
  /** It is the consequence of this harm in the same drill, and so has its causes. */
  follows?: HarmKind;
  misses?: ObjectiveName | undefined;
  /** A check that bears on it is missing or has not passed, so nothing is claimed. */
  doubt?: string | undefined;
  /** The twin's name of the node that it is about. */
  node?: string | undefined;
  logLine?: string | undefined;
  /** The path in the layout that the log line points to. */
  setting?: string | undefined;
  sign?: Sign | undefined;
  /** Of a `failed-check`: its name. */
  check?: string | undefined;
  /** Of a `failed-check`: what has failed within it. */
  failures?: readonly FailedPart[];
  /** The known bug by which the run explains it. */
  bug?: string | undefined;
  /** Of an `outage`: its length with the part of a check's interval that the run happened not to use. */
  worstMs?: number | undefined;
  /** Of an `outage`: what writes would at worst have waited for without end. It takes the place of `worstMs`. */
  endlessWait?: string;
  /** Of a `split-brain`: how many of its writes came by the applications' way. Absent where that is not known. */
  routed?: number | undefined;
  /** Of a time: the machine was busy meanwhile, which may have lengthened it. */
  isMachineBusy?: true;
  run?: string;
}

export interface Observation extends Measure {
  drill: string;
  /** The title of the drill. */
  when: string;
  situations: readonly Situation[];
  run: string;
}

/**
 * `proven`: the harm is gone. `helps`: it is smaller, and remains. Only these two are recommended. `within-spread`: the
 * difference could be chance.
 */
export type FixStatus = 'proven' | 'helps' | 'within-spread' | 'no-help' | 'not-tried';

export interface TriedFix {
  /** One for each setting. */
  changes: string[];
  /** What puts it in force. */
  how?: string | undefined;
  /** What has to be true before the change is made. */
  preconditions?: readonly string[] | undefined;
  cost: string;
  status: FixStatus;
  /** The same drill after the runbook. */
  after?: Observation | undefined;
  whyNotTried?: string | undefined;
  /** A harm that came with the runbook, in a drill on which this fix bears. It was taken out for that. */
  breaks?: Observation | undefined;
}

/** What a rule says of the configuration. */
export interface Remark {
  /** The warning's name. */
  rule: string;
  /** What is wrong, in one line. */
  title: string;
  severity: Severity;
  /** The reason with which the user has accepted it. */
  accepted?: string | undefined;
  /** The objectives that it is forecast to miss. */
  misses?: ObjectiveName[] | undefined;
  /** The warning holds only under this assumption, so it fails nothing. */
  restsOn?: Assumption | undefined;
  text: string;
  /** The setting to blame, where it has a name: "failsafe_mode". */
  setting?: string | undefined;
  /** "patroni.yml:12"; null where no file has a place for it. */
  at: string | null;
  fix?: TriedFix | undefined;
  whyNoFix?: string | undefined;
}

export interface Finding {
  harm: Observation;
  /** Further harms with the same cause. */
  others: Observation[];
  /** The line of the user's files that the twin's log points to. */
  at?: string;
  /** Absent where no rule knows one. */
  cause?: Remark;
  /** Other mistakes could explain the harm too, and the run does not tell which one did it. */
  hasRivals?: boolean;
  /** What is left to do where no fix is recommended. Absent where nothing is known. */
  advice?: string | undefined;
  /** No setting meets the objective that it misses. */
  isUnreachable: boolean;
}

/** What the files say that the drills will show. */
export interface ObjectiveForecast {
  state: ObjectiveOutcome['state'];
  /** The names of the warnings that miss the objective, or else of those that may. */
  rules: string[];
  /** The drills that will show the miss. */
  drills: string[];
  /** What may miss the objective although no warning is about it. */
  reason?: string;
}

export interface ObjectiveOutcome extends NextStep {
  name: ObjectiveName;
  /** "45 s"; null: the user set none, and what the configuration promises holds. */
  limit: string | null;
  state: 'met' | 'missed' | 'unknown';
  /** Why it is undecided, or missed without a measure. */
  reason?: string | undefined;
  /** It is undecided since it rests on this part, which the audit does not have as the user has it. */
  untested?: Untested['part'];
  untestedKind?: Untested['kind'];
  /** Its result with each value of the unknown that decides it, as a sentence. */
  alternatives?: string | undefined;
  /** The names of the warnings that would miss it, if their assumptions held. */
  doubtedBy?: string[];
  /** The names of the warnings by which the files alone miss it. */
  ruledOutBy?: string[];
  /** Absent where the drills broke the user's own cluster. */
  forecast?: ObjectiveForecast;
  /** The worst that a drill measured. */
  worst: Observation | null;
  /** What an RPO that is met does not cover. */
  except?: string;
  /** Of an RPO that is met: the commits of all runs that were acknowledged without a synchronous standby. */
  withoutStandby?: number;
  /** The same objective on the twin after the runbook; absent unless that was rehearsed. */
  after?: Pick<ObjectiveOutcome, 'state' | 'reason' | 'ruledOutBy' | 'worst' | 'except' | 'withoutStandby'>;
}

export interface DrillOutcome {
  name: string;
  title: string;
  /** What its failure puts the cluster in. */
  situations: readonly Situation[];
  /** The verdict of `run`. `harm` is a failed one. */
  state: 'passed' | 'harm' | 'inconclusive' | 'skipped' | 'error' | 'not-run';
  /** Why it has not passed. */
  reason?: string | undefined;
  /** The first that showed harm, or else the last. */
  run: string | null;
  /** All of them in order of time, with what their own pages say. */
  runs?: { run: string; verdict: Verdict; cause: string | null }[];
  measures: Measure[];
  /** Where the DCS's leader and the virtual IP were before the fault of `run`. */
  placement?: Placement;
  /** They count as no loss among the measures. */
  cancelled?: CancelledCounts;
  /** The commits of its runs that were acknowledged without a synchronous standby; absent where there were none. */
  withoutStandby?: number;
}

/** The changes of the runbook that are safe without its order and its checks; none where it has failed. */
export interface Remedies {
  /** The command that applies audit.patch; null without a patch. */
  patchCommand: string | null;
  /** For the dynamic settings of a cluster that runs. It changes nothing unless they have the audited values. */
  editConfig: string | null;
  /** What neither of them changes. */
  byHand: string[];
}

export interface RunbookStep extends ScriptStep {
  state?: 'done' | 'failed' | 'not-tried';
  /** The write outages of the rehearsal that began during it. */
  outageMs?: number;
}

/** What a person does for a fix, and where. */
export interface PlainStep {
  text: string;
  command?: string;
}

export interface RunbookFix extends Pick<TriedFix, 'changes' | 'preconditions' | 'cost'> {
  rule: string;
  title?: string | undefined;
  /** The objectives that are missed without it, by the forecast or in a drill. */
  misses?: ObjectiveName[];
  /** Those of them that its own warning still misses afterwards. */
  fallsShortOf?: ObjectiveName[];
  plainSteps?: PlainStep[];
  /** The rule whose plain steps make this fix too. */
  goesWith?: string;
  /** It is left out since it has a price, and no missed objective needs it. */
  isOption?: true | undefined;
  /** What its rule says. */
  why: string;
  /** A drill has shown the harm that it is for. */
  isConfirmed: boolean;
  /** Another fix needs it. */
  isCalledFor: boolean;
  /** Why the steps do not make it. */
  leftOut?: string | undefined;
  /** Why audit.patch lacks it, although the steps make it. */
  notInPatch?: string | undefined;
}

/** All fixes as one ordered change to a running cluster. */
export interface Runbook {
  /** `failed`: it is not recommended. */
  status: 'rehearsed' | 'failed' | 'not-tried';
  reason?: string;
  run: string | null;
  /** The write outages that the steps themselves caused on the twin. */
  cost?: { longestMs: number; totalMs: number };
  /** In order of need. */
  fixes: RunbookFix[];
  preconditions: string[];
  steps: RunbookStep[];
  /** The rollback, which an audit does not rehearse. */
  back: RunbookStep[];
  /** What the rules say once the steps are done. `isNew`: they did not say it before. */
  warningsAfter?: (Pick<Remark, 'rule' | 'severity' | 'text'> & { isNew: boolean })[];
  /** The harms that the drills have shown on the changed twin, and those that the change cannot affect. */
  remaining: Observation[];
  /** The drills that ran again on the changed twin: those with findings, and those on which a changed setting bears. */
  repeated?: DrillOutcome[];
}

/** How a game day has ended before its last drill. */
export interface EarlyStop {
  /** The last drill that has hit the cluster since the command began. */
  drill?: string | undefined;
  /** By Ctrl-C or another signal. */
  isInterrupted?: boolean;
  /** That drill had not come to its end. */
  wasUnderWay?: boolean;
  hasFaultLeft?: boolean;
  /** Those that neither lead nor stream. `isRunning`: its PostgreSQL answers. */
  membersDown?: { name: string; isRunning: boolean }[] | undefined;
  /** What the run of that drill advises for them. */
  remedy?: string | undefined;
}

/** What a team files of drills on its own cluster, beside their results. */
export interface DrillRecord {
  /** Its scope. */
  cluster: string;
  /** Its hosts, its namespace, or its compose file. */
  place: string;
  /** Those in force, by the names that their programs use. */
  settings: Record<string, string>;
  /** The sections of Patroni's dynamic configuration, by paths such as `postgresql.use_pg_rewind`, without secrets. */
  nestedSettings?: Record<string, string | string[]> | undefined;
  /** Where the load connected, and the ways not taken. */
  way: string[];
  /** `after` is null where no reading since the latest drill has found a leader. */
  leader: { before: string; after: string | null; whyNotBack?: string | undefined };
  /** What the plan said that these drills can do to the cluster's state. `consent`: the name that accepts it. */
  state?: { text: string; consent?: string | undefined; lacksConsent: boolean; drills: string[] }[] | undefined;
  /** What is different in that state after the latest run. Absent until a run has ended. */
  differences?: Difference[] | undefined;
  leftOut: { name: string; reason: string }[];
  /** Absent while the drills go on, and once all have run. */
  stop?: EarlyStop | undefined;
  /** The cluster's last drill in the same folder. `outages`: by the name of a drill, in a few words. */
  last?:
    | {
        startedAt: string;
        report: string;
        changes: string[];
        outages: Record<string, string>;
        /** What its drills measured of outages, lost writes and second primaries, and their other harms. */
        drills?: Pick<DrillOutcome, 'name' | 'measures'>[];
        lacksNestedSettings?: true;
      }
    | undefined;
}

export interface AuditResult extends VersionStamp {
  schemaVersion: 1;
  state: 'static' | 'incomplete' | 'complete';
  /** `fail`: an objective is missed, or a run has failed. `pass`: all are met, and all runs have passed. */
  verdict: 'pass' | 'fail' | 'inconclusive' | 'error';
  headline: string;
  /** What was audited. */
  subject: string;
  /** Patroni's scope, if the files have one. */
  clusterName?: string | undefined;
  /** The files that were judged, and those that were not. Absent where no file or folder was given. */
  files?: FileList | undefined;
  startedAt: string;
  durationMs: number;
  seed: number;
  versions: RunStart['versions'] | null;
  /** Why the audit ended early. */
  error?: string | undefined;
  rtoMs: number | null;
  objectives: ObjectiveOutcome[];
  /** Where no proxy or address was given, the RTO holds for libpq's list of all nodes, or behind an HAProxy of ours. */
  assumedWay?: 'hosts' | 'haproxy' | undefined;
  /** The cluster as the audit understood it; absent where the sources name no hosts. */
  cluster?: ClusterPicture | undefined;
  /** Worst first. */
  findings: Finding[];
  /** What the rules say, and no drill has shown. Those that decide first, then the gravest, and the accepted ones last. */
  warnings: Remark[];
  /** Absent where the drills broke the user's own cluster. */
  untestedParts?: UntestedPart[] | undefined;
  questions?: Questions | undefined;
  /** The names that the user has accepted, and that match no warning, finding or untested part. */
  unmatchedAcceptances?: string[];
  drills: DrillOutcome[];
  /** The failures of the list that were not planned. */
  leftOut: DrillRecord['leftOut'];
  /** The run that handed the lead back at the end of a game day. It counts like a drill. */
  closing?: DrillOutcome;
  remedies: Remedies;
  /** Absent where there is nothing to change. */
  runbook?: Runbook;
  /** What the twin cannot show. */
  limits: string[];
  /** Only where the drills broke the user's own cluster. */
  record?: DrillRecord;
}

export function allDrills({ drills, closing }: Pick<AuditResult, 'drills' | 'closing'>): DrillOutcome[] {
  return closing ? [...drills, closing] : drills;
}

export function isRecommended(fix: TriedFix | undefined): boolean {
  return fix?.status === 'proven' || fix?.status === 'helps';
}
