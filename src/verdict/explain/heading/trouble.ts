import { endedNodeIn, firstLine } from '../../../core/errors.js';
import { sentence } from '../../../core/words.js';
import type { Verdict } from '../../checks/result.js';
import { neverBegan, type Facts } from '../../measure/events/facts.js';
import { describeSuspensions } from '../../measure/harness/suspensions.js';

/** Whether patroni-chaos stood still, and nothing else has ended the run. */
export function wasSuspended({ suspensions, aborted }: Facts): boolean {
  return suspensions.length > 0 && (!aborted || (aborted.reason === 'inconclusive' && !aborted.noCluster));
}

/** The sentence with which a heading says that our own trouble has spoilt the run; undefined if there was none. */
export function describeTrouble(facts: Facts, verdict: Verdict, hasSteps: boolean): string | undefined {
  const { aborted, faults, steps } = facts;
  if (wasSuspended(facts)) {
    const advice = verdict === 'inconclusive' ? ' Run it again.' : '';
    return `${describeSuspensions(facts.suspensions)}, so it has not measured the outage.${advice}`;
  }
  if (!aborted || neverBegan(facts) || !['error', 'skipped'].includes(aborted.reason)) return undefined;
  const hasStruck = faults.some(({ stage }) => stage === 'effective') || steps.some(({ effect }) => effect !== 'none');
  const why = endedNodeIn(aborted.message) ?? firstLine(aborted.message);
  return sentence(`the run ended ${hasSteps && !hasStruck ? 'before its fault' : 'early'}: ${why}`);
}
