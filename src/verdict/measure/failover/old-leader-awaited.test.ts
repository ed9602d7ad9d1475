import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { scenario } from '../../judge/testing/cases.js';
import { history } from '../../judge/testing/history.js';

/** patroni1 of two is killed at 10 s and streams again at 100 s. patroni2 leads from 30 s on. */
function killed(firstAckMs: number) {
  const fault = { fault: 'kill', target: 'leader', node: 'patroni1' };
  return history()
    .start({ members: 2 })
    .config({ patroni: { synchronousMode: true, synchronousModeStrict: true } })
    .phase('steady', 1_000)
    .keyPut(500, 'patroni1')
    .acks({ from: 1_010, to: 10_000 })
    .phase('faults', 9_900)
    .fault(fault, { injecting: 9_950, effective: 10_000, healing: 90_000, healed: 90_500 })
    .fails({ from: 10_005, to: firstAckMs })
    .keyDelete(29_500)
    .keyPut(30_000, 'patroni2')
    .log(30_400, 'patroni2', 'accepting')
    .server(31_000, 'patroni2', true)
    .acks({ from: firstAckMs, to: 160_000, node: 'patroni2', timeline: 2 })
    .primary('patroni1', { from: 1_000, to: 10_000 }, 1)
    .replica('patroni1', { from: 100_000, to: 160_000 }, 2)
    .replica('patroni2', { from: 1_000, to: 30_400 }, 1)
    .primary('patroni2', { from: 30_450, to: 160_000 }, 2)
    .loopDelay({ from: 0, to: 160_000 })
    .phase('drain', 160_000)
    .finalReads(161_000, 2, 'patroni2', ['patroni1', 'patroni2'])
    .events();
}

const judged = (firstAckMs: number) => {
  const { checks, timings } = judge(scenario(), killed(firstAckMs));
  return { timings, check: checks.find(({ name }) => name === 'write-outage') };
};

it('an outage that lasts until the old leader is back is what strict mode with two members predicts', () => {
  const { check, timings } = judged(100_100);
  expect(check).toMatchObject({
    verdict: 'pass',
    expected: expect.stringContaining('(predicted: synchronous_mode_strict with two members') as string,
  });
  expect(timings.writeOutagePredicted).toEqual({ minMs: 19_000, maxMs: 93_020 });
});

it('an outage that goes on after that is not', () => {
  expect(judged(150_000).check).toMatchObject({ verdict: 'fail' });
});
