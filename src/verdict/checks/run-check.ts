import { messageOf } from '../../core/errors.js';
import type { Analysis } from '../measure/analysis.js';
import { inconclusive, pass, type CheckDefinition, type Finding } from './check.js';
import { isDispensable, listDoubts } from './doubts.js';
import { quoteErrors } from '../measure/rejoin/quote-errors.js';
import type { Check, Doubt } from './result.js';
import { decide, type Decision } from './verdict.js';
import { sentence } from '../../core/words.js';
import { canTurn } from './turning-doubts.js';

/** Asks a check what it found, attaches the doubts, and decides. A check that crashes says so. */
export function runCheck(definition: CheckDefinition, analysis: Analysis, others: readonly Check[] = []): Check | null {
  const { name } = definition;
  let finding: Finding | null = null;
  try {
    finding = find(definition, analysis, others);
    if (!finding) return null;
    const doubts = finding.hazard ? [] : listDoubts(definition, finding, analysis);
    const decision = decide(finding, doubts, isDispensable(definition, finding, analysis, others));
    return { name, ...describeDecision(decision, finding, doubts) };
  } catch (error) {
    const crash = messageOf(error);
    // A bug in an excuse must not lose the failure.
    if (finding?.verdict === 'fail') return { name, ...describeDecision('fail', finding, []), crash };
    return { name, ...inconclusive('–', '–', `the check itself crashed: ${crash}`), crash };
  }
}

function find(definition: CheckDefinition, analysis: Analysis, others: readonly Check[]): Finding | null {
  const { facts, scenario } = analysis;
  const finding = definition.judge(analysis, others);
  if (!finding) return null;
  const { verdict, expected, measured, evidence, reason = '' } = finding;
  if (verdict !== 'fail') {
    const isEmpty = definition.needs?.acknowledgedWrites && facts.acks.length === 0;
    return isEmpty ? inconclusive(expected, '–', 'no write was acknowledged in the whole run') : finding;
  }
  // The scenario expects such harm. One that was not measured for certain shows no hazard.
  const hazard = scenario.expect.knownHazards === 'pass' && !finding.doubts && definition.hazard?.(analysis);
  if (hazard) return { ...pass(expected, `${measured}: the known hazard ${hazard}`, evidence), hazard };
  const errors = analysis.nodeErrors.filter((error) => definition.quotes?.(error, analysis));
  return {
    ...finding,
    reason: [sentence(reason, facts.patroniNodes), ...quoteErrors(errors)].join(' '),
    evidence: [...evidence, ...errors.map(({ event }) => event)],
  };
}

/** The check as run.json has it. */
function describeDecision(decision: Decision, finding: Finding, doubts: Doubt[]): Omit<Check, 'name'> {
  const { isShortfall: _shortfall, isMereDelay: _mere, isCertain: _certain, delay: _delay, ...stored } = finding;
  const check = { ...stored, ...(doubts.length > 0 && { doubts }) };
  if (decision === 'pass' || decision === 'fail') return check;
  const turning = doubts.filter((doubt) => canTurn(doubt, finding));
  const reason = describeDoubt(finding, turning[0]);
  const undecided = {
    ...check,
    verdict: 'inconclusive' as const,
    reason,
    evidence: turning[0]?.evidence ?? finding.evidence,
    found: { verdict: finding.verdict, ...(finding.reason !== undefined && { reason: finding.reason }) },
  };
  if (decision === 'note')
    return { ...undecided, reason: `a note, on which the verdict does not depend: ${reason}`, isNote: true };
  return undecided;
}

function describeDoubt({ verdict, reason = '' }: Finding, doubt: Doubt | undefined): string {
  // "Writes never came back" would mislead a user who has just pressed Ctrl-C.
  if (doubt && (verdict === 'pass' || doubt.kind === 'interruption')) return doubt.reason;
  return doubt && verdict === 'fail' ? `${doubt.reason}; found: ${reason}` : reason;
}
