import type { Analysis } from '../../measure/analysis.js';
import { faultTimeOf, outageUntilHeal } from '../../measure/drill/until-heal.js';
import { defineCheck, fail, inconclusive, pass } from '../check.js';
import { listTakeovers } from '../../measure/failover/succession.js';
import { delayOfAbsence } from '../../measure/harness/delay.js';

const EXPECTED = 'another node takes over while the fault lasts';
const NONE = 'No other node took over while the fault lasted';

/** Whether a drill that takes the leader away has tested a failover. */
export const takeover = defineCheck({
  name: 'takeover',
  label: 'takeover',
  failureSummary: 'no node took over',
  rank: 170,
  tags: ['write-outage'],
  machineCanExplain: true,
  quotes: ({ failedTo }) => failedTo === 'lead',
  judge: (analysis) => {
    if (!analysis.scenario.expect.drill?.takeover) return null;
    const successor = successorOf(analysis);
    if (successor) return pass(EXPECTED, `${successor} did`);
    const outage = outageUntilHeal(analysis);
    if (outage) {
      const failure = fail(EXPECTED, 'none did', `${NONE}, and writes were down.`, [outage.last.id]);
      return { ...failure, delay: delayOfAbsence([outage]) };
    }
    return inconclusive(EXPECTED, 'none did', `${NONE}, so the drill has not tested a failover.`);
  },
});

/** The first other node that was seen to lead before the first heal began. */
function successorOf(analysis: Analysis): string | null {
  const healMs = faultTimeOf(analysis)?.toMs ?? Infinity;
  const first = listTakeovers(analysis).find(({ leadership: { after }, milestones: { T4, T5, T6, T7, T8 } }) => {
    return (
      after !== null &&
      after !== analysis.leadership.before &&
      [T4, T5, T6, T7, T8].some((one) => one && one.atMs <= healMs)
    );
  });
  return first?.leadership.after ?? null;
}
