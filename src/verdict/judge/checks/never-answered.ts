import { neverAnsweredOf } from '../drill/hang.js';
import { defineCheck, fail, pass, plural } from './check.js';
import { isCutShort } from '../outage/downtime.js';

const EXPECTED = 'every connection without a timeout is answered or closed';

/** Whether an application without timeouts would still hang after the recovery. */
export const neverAnswered = defineCheck({
  name: 'never-answered',
  rank: 230,
  machineCanExplain: false,
  needs: { acknowledgedWrites: true },
  abortCanExplain: isCutShort,
  judge: (analysis) => {
    const expectation = analysis.scenario.expect.drill?.hungSessions ?? analysis.limits.writeOutage?.isOption;
    if (expectation === undefined) return null;
    const { text = '', evidence = [], tried = 0 } = analysis.unanswered ?? {};
    const { count } = neverAnsweredOf(analysis);
    const measured = `${count} of ${plural(tried, 'connection')} hung`;
    if (expectation === 'any') return pass(expectation, measured, evidence);
    return count === 0 ? pass(EXPECTED, measured) : fail(EXPECTED, measured, text, evidence);
  },
});
