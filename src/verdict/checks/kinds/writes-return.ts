import { formatDuration } from '../../../core/units.js';
import { findLongestDowntime } from '../../measure/outage/downtime.js';
import { outageUntilHeal } from '../../measure/drill/until-heal.js';
import { durationOf } from '../../../core/interval.js';
import { defineCheck, fail, inconclusive, pass } from '../check.js';
import { delayOfAbsence } from '../../measure/harness/delay.js';

const EXPECTED = 'writes come back while the fault lasts';

/** An outage that only the heal ends lasts, in production, until a person acts. So no limit holds for it. */
export const writesReturn = defineCheck({
  name: 'writes-return',
  label: 'writes return',
  failureSummary: 'writes did not come back by themselves',
  rank: 190,
  tags: ['write-outage'],
  machineCanExplain: true,
  needs: { acknowledgedWrites: true },
  quotes: ({ failedTo }) => failedTo === 'lead',
  judge: (analysis) => {
    const expectation = analysis.scenario.expect.drill?.writesReturn;
    if (expectation === undefined) return null;
    const expected = expectation === 'any' ? expectation : EXPECTED;
    const outage = outageUntilHeal(analysis);
    if (!outage && (analysis.outage.neverEnded || findLongestDowntime(analysis)?.first === null))
      return inconclusive(expected, '–', 'the run was aborted while writes were down');
    if (!outage) return pass(expected, analysis.outage.worst ? 'they did' : 'they went on');
    const [length, evidence] = [formatDuration(durationOf(outage)), [outage.last.id]];
    const measured = `down until the heal, ${length}`;
    if (expectation === 'any') return pass(expected, measured, evidence);
    const reason = `Writes were down for as long as the fault lasted (${length}).`;
    return { ...fail(expected, measured, reason, evidence), delay: delayOfAbsence([outage]) };
  },
});
