import { messageOf } from '../../../core/errors.js';
import { plural } from '../../../core/units.js';
import type { Comparison } from '../../../core/comparison.js';
import type { Analysis } from '../analysis.js';
import { endedUnread } from '../events/facts.js';
import { lapsedOf } from '../events/lapses.js';
import type { Blindness, ObserverKind } from '../events/observation.js';
import { orElse } from '../or-else.js';
import type { Check, Interval } from '../run-result.js';
import { explainFailure } from './explain-failure.js';
import type { NodeError } from '../rejoin/node-errors.js';
import { quoteErrors } from '../rejoin/quote-errors.js';
import { isTimedAgain } from '../harness/timed-again.js';

export { plural };

export type Finding = Omit<Check, 'name'>;

/** One question to a run. */
export interface CheckDefinition {
  name: string;
  /**
   * Whether a machine that cannot keep up may cause what the check finds; its failure is then inconclusive
   * (explain-failure.ts). False where a failure is proof under any load: lost, stale, misrouted, duplicated or
   * unexpected writes. A function where that depends on what was found.
   */
  machineCanExplain: boolean | ((analysis: Analysis) => boolean);
  /**
   * States that the runner waits for, and whose absence is a failure of this check. The machine explains one only if it
   * was saturated for half of the wait: after a short spell the cluster had time enough.
   */
  waitsFor?: readonly string[];
  /** The times that the check is about. The machine explains a failure only if it was busy in or just before one. */
  during?: (analysis: Analysis) => readonly (Interval | null)[];
  /** An outage that never ended: the machine explains it only if it was busy for half of it. Null: it ended. */
  endless?: (analysis: Analysis) => Interval | null;
  /** What it finds is no harm, so it shows nothing once a fault has ended early. Implied by `machineCanExplain`. */
  needsFaults?: true;
  /** What a pass of the check depends on. */
  needs?: {
    /** At least one acknowledged write: an empty run shows nothing. */
    acknowledgedWrites?: true;
    /** Observers of which none may have been blind for a second or more. */
    sight?: readonly ObserverKind[];
    /** Narrows `sight` to the blindness that can have turned this result. */
    matters?: (blind: Blindness, analysis: Analysis) => boolean;
  };
  /** Whether this failure is proof under any load, though others of the check are not. */
  isBeyondLoad?: (analysis: Analysis) => boolean;
  /** The known hazard that explains its failure, for `expect.knownHazards`. */
  hazard?: (analysis: Analysis) => string | undefined;
  /** Whether its failure quotes that error of a node. */
  quotes?: (error: NodeError, analysis: Analysis) => boolean;
  /** The finding; null where the scenario does not ask for it. `others`: the results of the checks before this one. */
  judge: (analysis: Analysis, others: readonly Check[]) => Finding | null;
}

/**
 * Runs a check so that it cannot pass by accident: if it crashes, or lacks what it needs, it is inconclusive. A
 * violation that was seen stays a failure, however blind an observer was.
 */
export function runCheck(definition: CheckDefinition, analysis: Analysis, others: readonly Check[] = []): Check | null {
  const check = judgeOne(definition, analysis, others);
  if (!check || check.verdict === 'pass') return check;
  const isNoProof = canMachineExplain(definition, analysis);
  // Harm that was seen stands. Harm that was expected and has not come has no evidence.
  if ((isNoProof || definition.needsFaults || check.evidence.length === 0) && hasLapse(analysis)) {
    const reason = `a fault ended before its heal; found: ${check.reason ?? check.measured}`;
    return check.verdict === 'fail' ? { ...check, verdict: 'inconclusive', reason } : check;
  }
  const isInDoubt = isNoProof || orElse(() => isTimedAgain(check, analysis), false);
  const explained = isInDoubt ? explainFailure(check, analysis, definition) : check;
  if (explained.verdict !== 'fail') return explained;
  return { ...explained, reason: sentence(explained.reason ?? '', analysis.facts.patroniNodes) };
}

function hasLapse(analysis: Analysis): boolean {
  return orElse(() => lapsedOf(analysis).length > 0, false);
}

function canMachineExplain({ machineCanExplain: can }: CheckDefinition, analysis: Analysis): boolean {
  try {
    return typeof can === 'function' ? can(analysis) : can;
  } catch {
    // The check needs the same part of the analysis, and has reported the crash.
    return false;
  }
}

/** The text with a capital and a full stop. One of `names` at its start keeps its spelling. */
export function sentence(text: string, names: readonly string[] = []): string {
  const begun = text.replace(/^[a-z]{2,}(?= )/, (word) =>
    names.includes(word) ? word : word.charAt(0).toUpperCase() + word.slice(1),
  );
  return /[.!?]$/.test(begun) ? begun : `${begun}.`;
}

function judgeOne(definition: CheckDefinition, analysis: Analysis, others: readonly Check[]): Check | null {
  const { name, needs = {} } = definition;
  try {
    const finding = definition.judge(analysis, others);
    if (!finding) return null;
    const isLenient = finding.verdict === 'fail' && analysis.scenario.expect.knownHazards === 'pass';
    const hazard = isLenient ? definition.hazard?.(analysis) : undefined;
    if (hazard) {
      const { expected, measured, evidence } = finding;
      return { name, ...pass(expected, `${measured}: the known hazard ${hazard}`, evidence), hazard };
    }
    if (finding.verdict === 'fail') return { name, ...addQuotes(finding, definition, analysis) };
    if (needs.acknowledgedWrites && analysis.facts.acks.length === 0) {
      return { name, ...inconclusive(finding.expected, '–', 'no write was acknowledged in the whole run', []) };
    }
    const blind = analysis.blindness.find(
      (one) => needs.sight?.includes(one.kind) && (needs.matters?.(one, analysis) ?? true),
    );
    if (blind && finding.verdict === 'pass') {
      return { name, ...inconclusive(finding.expected, finding.measured, blindReason(blind), blind.events) };
    }
    return { name, ...finding };
  } catch (error) {
    return { name, ...inconclusive('–', '–', `the check itself crashed: ${messageOf(error)}`, []) };
  }
}

function addQuotes(finding: Finding, { quotes }: CheckDefinition, analysis: Analysis): Finding {
  const errors = quotes ? analysis.nodeErrors.filter((error) => quotes(error, analysis)) : [];
  if (errors.length === 0) return finding;
  const reason = [sentence(finding.reason ?? '', analysis.facts.patroniNodes), ...quoteErrors(errors)].join(' ');
  return { ...finding, reason, evidence: [...finding.evidence, ...errors.map(({ event }) => event)] };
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
  return after === null
    ? 'no leader was seen at the end, so no rows could be compared'
    : `${after}, the leader at the end, could not be read`;
}

/** The ids of the first few events: enough to find the place in the history. */
export function firstIds(events: readonly { id: number }[], limit = 10): number[] {
  return events.slice(0, limit).map((event) => event.id);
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
  return fail(expected.toString(), String(count), describeShortfall(expected, counted) ?? describeExcess(), evidence);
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

/** "patroni1", "patroni1 and patroni2", "a, b and c". */
export function formatList(names: readonly string[]): string {
  if (names.length < 2) return names[0] ?? '';
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;
}
