import { expect, it } from 'vitest';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';
import { checkOf } from '../../judge/testing/check-of.js';
import { history } from '../../judge/testing/history.js';

/** The check where patroni1 leads and acknowledges every second write, and `node` answers the others with `code`. */
function baselineWith(node: string, code: string) {
  const builder = history()
    .start()
    .config()
    .phase('steady', 1_000)
    .keyPut(500, 'patroni1')
    .acks({ from: 1_010, to: 5_000, every: 20 })
    .fails({ from: 1_020, to: 5_000, every: 20, code, stage: 'execute', node })
    .phase('drain', 5_000);
  return checkOf('baseline', scenario(), builder);
}

it('counts writes that the route sent to a replica, and says so', () => {
  expect(baselineWith('patroni2', '25006')).toMatchObject({
    verdict: 'pass',
    expected: expect.stringContaining('acknowledged or refused by a replica') as string,
    measured: expect.stringContaining('(including 199 refused by a replica)') as string,
  });
});

it('counts no write that the leader refused, or that failed for another reason', () => {
  expect(baselineWith('patroni1', '25006').verdict).toBe('inconclusive');
  expect(baselineWith('patroni2', '53300').verdict).toBe('inconclusive');
});

it.each([30_000, AT.drain])('reads that never worked until %i ms are an outage, and no baseline', (toMs) => {
  const history = leaderKill()
    .without(({ kind, t }) => kind === 'read' && t < toMs)
    .failedReads({ from: AT.steady, to: toMs });
  const expected = scenario({}, { readOutage: 'none' });
  const verdicts = (['read-outage', 'baseline'] as const).map((name) => checkOf(name, expected, history).verdict);
  expect(verdicts).toEqual(['fail', 'inconclusive']);
});
