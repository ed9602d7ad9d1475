import { defineCheck, inconclusive, judgeCount } from '../check.js';
import { delayOfErrors, findFailingTime } from './no-outage.js';
import { plural } from '../../../core/units.js';

/** How many writes of clients failed from the first fault on: for what clients must not notice as an error. */
export const failedWrites = defineCheck({
  name: 'failed-writes',
  label: 'failed writes',
  failureSummary: 'writes failed',
  limits: {
    failedWrites: {
      origin: 'prediction',
      demand: 'dropped',
      follow: () => ({ pause: { failedWrites: undefined }, stop: { failedWrites: undefined } }),
    },
  },
  rank: 240,
  tags: ['write-outage', 'speed', 'needs-punctual-harness', 'limit'],
  machineCanExplain: true,
  needs: { acknowledgedWrites: true },
  judge: ({ scenario, facts, outage }) => {
    const { failedWrites: wanted } = scenario.expect;
    if (wanted === undefined) return null;
    if (facts.writes.length === 0) return inconclusive(wanted.toString(), '–', 'no write was attempted');
    const { count, first } = outage.failures;
    const [failed] = facts.unacknowledged.filter(({ id }) => first.includes(id));
    const said = failed
      ? `, the first one with ${failed.code ?? failed.outcome} ${failed.message ?? ''}`.trimEnd()
      : '';
    const finding = judgeCount(
      wanted,
      { count, noun: 'failed write' },
      () => `${plural(count, 'write')} failed${said}`,
      first,
    );
    return { ...finding, delay: delayOfErrors(findFailingTime({ facts, outage })) };
  },
});
