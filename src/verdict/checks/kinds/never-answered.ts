import { listUnexcusedPlaces, neverAnsweredOf } from '../../measure/drill/hang.js';
import { compareOutage, pickGravest } from '../compare.js';
import {
  findConnectionExpectation,
  findConnectionLimit,
  listHungConnections,
} from '../../measure/outage/unanswered.js';
import { defineCheck, fail, inconclusive, pass } from '../check.js';
import { isCutShort } from '../../measure/outage/downtime.js';
import { plural } from '../../../core/units.js';

const EXPECTED = 'every connection without a timeout is answered or closed';

const ON_TIMEOUTS = 'An application with a connect timeout gives up and connects again.';

/** Whether an application without timeouts would still hang after the recovery. */
export const neverAnswered = defineCheck({
  name: 'never-answered',
  label: 'connections',
  failureSummary: 'some connections were not answered in time',
  harm: 'unanswered',
  rank: 230,
  machineCanExplain: false,
  needs: { acknowledgedWrites: true },
  abortCanExplain: isCutShort,
  judge: (analysis) => {
    const expectation = findConnectionExpectation(analysis.scenario.expect, analysis.limits.writeOutage);
    if (expectation === undefined) return null;
    const { text = '', evidence = [], tried = 0 } = analysis.unanswered ?? {};
    const { count } = neverAnsweredOf(analysis);
    const measured = `${count} of ${plural(tried, 'connection')} hung`;
    if (expectation === 'any') return pass(expectation, measured, evidence);
    if (count === 0) return pass(EXPECTED, measured);
    const limit = findConnectionLimit(analysis);
    if (!limit) return fail(EXPECTED, measured, text, evidence);
    const places = listUnexcusedPlaces(analysis).map(({ where }) => where);
    const hangs = listHungConnections(analysis).filter(
      ({ where, isStranded }) => places.includes(where) && !isStranded,
    );
    const finding = pickGravest(hangs.map(({ record }) => compareOutage(record, limit)));
    const [expected, waited] = [limit.toString(), `${measured}, for ${finding?.measured}`];
    if (finding?.verdict !== 'fail')
      return inconclusive(
        expected,
        waited,
        `${text} It is unknown whether the wait would have missed the limit`,
        evidence,
      );
    const miss = `The longest wait took ${finding.measured}, but ${limit.describeSource()} ${expected}.`;
    return fail(expected, waited, `${text} ${miss} ${ON_TIMEOUTS}`, evidence);
  },
});
