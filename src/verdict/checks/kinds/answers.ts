import { traitsOf } from '../../../scenario/faults/registry.js';
import type { FaultOutcome } from '../../../history/events.js';
import type { Injection } from '../../measure/events/injections.js';
import { hasSteppedDown } from '../../measure/failover/begun-handover.js';
import { defineCheck, fail, inconclusive, pass } from '../check.js';
import { describeFault } from '../../measure/describe-fault.js';

/** Whether Patroni answered an operation, or a duplicate node, as the fault expects. */
export const answers = defineCheck({
  name: 'answers',
  label: 'operation',
  failureSummary: 'Patroni did not carry out the operation',
  rank: 140,
  tags: ['ends-run'],
  machineCanExplain: true,
  judge: ({ injections, facts }) => {
    const asked = injections.flatMap((injection) => {
      const answer = injection.step && traitsOf(injection.step).answer;
      return answer === null ? [] : [{ injection, answer, outcome: outcomeOf(injection, answer.unrecorded) }];
    });
    if (asked.length === 0) return null;
    const expectation = asked.map(
      ({ injection, answer }) => `${describeFault(injection)} of ${injection.node}: ${answer.expected}`,
    );
    const expected = [...new Set(expectation)].join('; ');
    const hasFailed = ({ beganMs, effective }: Injection): boolean =>
      effective?.refusedMs !== undefined && hasSteppedDown(facts, { fromMs: beganMs, toMs: effective.refusedMs });
    const measured = asked
      .map(({ injection, outcome }) => `${injection.node}: ${hasFailed(injection) ? 'failed' : (outcome ?? 'nothing')}`)
      .join('; ');
    const ids = asked.flatMap(({ injection }) => injection.effective?.id ?? []);
    for (const { injection, answer, outcome } of asked) {
      if (outcome === answer.expected || (outcome === 'open' && answer.open === 'right')) continue;
      const proof = injection.effective?.proof ?? 'it was not in force';
      const reason = `${describeFault(injection)} of ${injection.node}: ${proof}`;
      const isUnknown = outcome === null || (outcome === 'open' && answer.open === 'unknown');
      return isUnknown
        ? inconclusive(expected, measured, reason, ids)
        : fail(
            expected,
            measured,
            `the ${describeFault(injection)} of ${injection.node} had to be ${answer.expected}, but ${hasFailed(injection) ? 'began and failed' : `was ${outcome}`}: ${proof}`,
            ids,
          );
    }
    return pass(expected, measured, ids);
  },
});

/** The recorded outcome; null: the fault was never in force. */
function outcomeOf({ effective }: Injection, unrecorded: FaultOutcome): FaultOutcome | null {
  return effective && (effective.outcome ?? unrecorded);
}
