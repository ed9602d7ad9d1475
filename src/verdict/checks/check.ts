import { plural } from '../../core/units.js';
import type { Comparison } from '../../core/comparison.js';
import type { Analysis } from '../measure/analysis.js';
import { endedUnread } from '../measure/events/facts.js';
import type { Blindness, ObserverKind } from '../measure/events/observation.js';
import type { Delay } from '../measure/harness/delay.js';
import type { LimitRule } from './limits/limit.js';
import type { HarmKind } from '../hazards/harms.js';
import type { NodeError } from '../measure/rejoin/node-errors.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { Check } from './result.js';
import type { Subject } from '../model/limit.js';

/** What a check found. Its `doubts` are those that only the check can know of; doubts.ts adds the others. */
export interface Finding extends Omit<Check, 'name' | 'found' | 'isNote'> {
  /** It failed by too little harm, which may still have come in a run that was cut short. */
  isShortfall?: boolean;
  /** It failed only since something came late. No other failure can be a note in an application's test. */
  isMereDelay?: boolean;
  /** Timers or the fault make this failure certain on any machine. */
  isCertain?: boolean;
  /** Absent: load explains a failure only if a stall has made a timer of Patroni fire, and an undecided finding only at its evidence. */
  delay?: Delay;
}

/** What other code may ask about a check, with `hasTag`, so that it keeps no list of names. */
export type CheckTag =
  /** It judges the measurement, not the cluster. If it is inconclusive, a campaign leaves the run's times out. */
  | 'measurement'
  /** It judges the harness itself. If it is inconclusive, an audit repeats the run. */
  | 'harness'
  /** It judges whether the machine kept up. */
  | 'machine'
  /** It can fail in a run whose load never began. */
  | 'before-load'
  /** It fails when writes are down, so the causes of an outage explain it. */
  | 'write-outage'
  /** It fails when two nodes take writes. */
  | 'split-brain'
  /** It judges what became of the load's writes. Its failure ends the rehearsal of a runbook at once. */
  | 'ledger'
  /** It holds a limit of the scenario's, so a report's first screen shows it also when it passes. */
  | 'limit'
  /** The same, but only if the scenario expects something other than 0. */
  | 'limit-unless-zero'
  /** It judges only the route for reads, so `drill` goes on after its failure. */
  | 'read-route'
  /** It judges how fast something was. After its failure, a costly stack is still used for the next run. */
  | 'speed'
  /** What it allows depends on the replication mode, so `explore` groups its failures by mode. */
  | 'replication-mode'
  /** The rehearsal of a runbook has to pass it, as it has to pass those of the ledger. */
  | 'rehearsal'
  /** `--rto` or `--rpo` sets its limit. It then also runs with the scenario's own limit, so that neither is lost. */
  | 'objective'
  /** A failure that it finds while the run goes on is final, so the run stops waiting once nothing moves. */
  | 'ends-run'
  /** It judges which node led. If it is undecided, the run may have taken another course, such as a second failover. */
  | 'course'
  /** It judges the state at the end, or an application, so its miss has no moment whose log lines would explain it. */
  | 'of-end'
  /** A result tells it in a row or a labelled line of its own, and not among the other checks. */
  | 'told-apart'
  /** It makes no allowance for a harness that was late, so such a run is inconclusive. */
  | 'needs-punctual-harness';

/** One question to a run. */
export interface CheckDefinition<Name extends string = string, Key extends Subject = Subject> {
  name: Name;
  /** The name of its row in a result, in a DBA's words. */
  label: string;
  /** Its failure as a clause for the heading of a run or an audit: "a node did not recover". Null: it never fails. */
  failureSummary: string | null;
  /** The harm that its failure shows, by which warnings about the user's files are matched to it. */
  harm?: HarmKind;
  /** The keys of `expect` that it judges, and what becomes of their limits. Every key needs one check. */
  limits?: { readonly [One in Key]?: LimitRule };
  /**
   * Of several failed checks, the one with the lowest rank is the cause of the run's verdict. Rank a check before
   * those whose failure follows from it. RED.md lists the ranks.
   */
  rank: number;
  tags?: readonly CheckTag[];
  /**
   * Whether a machine that cannot keep up may cause what the check finds. checks/load-doubt.ts then looks for proof.
   * False where a failure stands under any load: lost, stale, misrouted, duplicated or unexpected writes. A function
   * where that depends on what was found.
   */
  machineCanExplain: boolean | ((analysis: Analysis) => boolean);
  /** States that the runner waits for, and whose absence is a failure of this check. */
  waitsFor?: readonly string[];
  /** What it finds is no harm, so it shows nothing once a fault has ended early. Implied by `machineCanExplain`. */
  needsFaults?: true;
  /** Whether this failure may come only from the early end of an aborted run. Absent: it stands. */
  abortCanExplain?: (analysis: Analysis, finding: Finding) => boolean;
  /** An application's test needs the check only if it has one of these keys in `expect`. Absent: it always does. */
  askedBy?: readonly (keyof Scenario['expect'])[];
  /** For a check of the measurement: whether the flaw that it found can turn none of the checks before it. */
  isHarmless?: (analysis: Analysis, others: readonly CheckDefinition[]) => boolean;
  /** What a pass of the check depends on. */
  needs?: {
    /** At least one acknowledged write: an empty run shows nothing. */
    acknowledgedWrites?: true;
    /** Observers of which none may have been blind for a second or more. */
    sight?: readonly ObserverKind[];
    /** Narrows `sight` to the blindness that can have turned this result. */
    matters?: (blind: Blindness, analysis: Analysis) => boolean;
  };
  /** The known hazard that explains its failure, for `expect.knownHazards`. */
  hazard?: (analysis: Analysis) => string | undefined;
  /** Whether its failure quotes that error of a node. */
  quotes?: (error: NodeError, analysis: Analysis) => boolean;
  /** The finding; null where the scenario does not ask for it. `others`: the results of the checks before this one. */
  judge: (analysis: Analysis, others: readonly Check[]) => Finding | null;
}

/** Keeps the check's name and its keys of `expect` as literal types, for the registry. */
export function defineCheck<const Name extends string, Key extends Subject = never>(
  definition: CheckDefinition<Name, Key>,
): CheckDefinition<Name, Key> {
  return definition;
}

export function blindReason({ observer, kind, node, totalMs, reason }: Blindness): string {
  if (kind === 'answers') return reason;
  const ofNode = node === null ? '' : ` of ${node}`;
  return `${observer}${ofNode} was blind for ${(totalMs / 1000).toFixed(1)} s while it mattered: ${reason}`;
}

export const WITHIN_ERROR = 'the error of the measurement is too large to tell';

export function pass(expected: string, measured: string, evidence: number[] = []): Finding {
  return { verdict: 'pass', expected, measured, evidence };
}

export function fail(expected: string, measured: string, reason: string, evidence: number[]): Finding {
  return { verdict: 'fail', expected, measured, evidence, reason };
}

export function inconclusive(expected: string, measured: string, reason: string, evidence: number[] = []): Finding {
  return { verdict: 'inconclusive', expected, measured, evidence, reason };
}

/** The reason of a finding that needs the rows of the final leader. */
export function leaderUnread({ leadership, facts }: Analysis): string {
  if (endedUnread(facts)) return 'the run ended before its rows were read';
  const { after } = leadership;
  if (after === null) return 'no leader was seen at the end, so no rows could be compared';
  const { isRefused, message } = facts.finalReads.findLast(({ node }) => node === after) ?? {};
  return `${after}, the leader at the end, could not be read${isRefused ? `: “${message}”` : ''}`;
}

/** What a check counts. `noun` is in the singular: "failed write". */
interface Counted {
  count: number;
  noun: string;
}

/** Judges a count. The finding states the expectation as the scenario does. */
export function judgeCount(
  expected: Comparison,
  counted: Counted,
  describeExcess: () => string,
  evidence: number[] = [],
): Finding {
  const { count } = counted;
  if (expected.holds(count)) return pass(expected.toString(), String(count), evidence);
  const shortfall = describeShortfall(expected, counted);
  const finding = fail(expected.toString(), String(count), shortfall ?? describeExcess(), evidence);
  return { ...finding, isShortfall: shortfall !== null };
}

export const OPERATOR_LABELS: Readonly<Record<Comparison['operator'], string>> = {
  '<': 'less than',
  '<=': 'at most',
  '=': 'exactly',
  '>=': 'at least',
  '>': 'more than',
};

/** For a count that misses its limit: what was expected and seen if it is too low; null if it is too high. */
export function describeShortfall({ operator, value }: Comparison, { count, noun }: Counted): string | null {
  if (count > 0 && (count > value || operator === '<')) return null;
  return `the scenario expects ${OPERATOR_LABELS[operator]} ${plural(value, noun)}, but the run had ${count === 0 ? 'none' : count}`;
}
