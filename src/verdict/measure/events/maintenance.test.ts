import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { leaderKill, scenario } from '../../judge/testing/cases.js';

it('predicts no outage where Patroni had been told not to fail over', () => {
  const paused = scenario({
    steps: [
      { fault: 'operation', operation: 'maintenance', target: 'leader' },
      { fault: 'kill', target: 'leader', hold: '20s' },
      { heal: 'all' },
    ],
  });
  const history = leaderKill().fault(
    { fault: 'operation', target: 'leader', node: 'patroni1', injection: 2 },
    { injecting: 5000, effective: 5010 },
  );
  expect(judge(paused, leaderKill().events()).timings.writeOutagePredicted).not.toBeNull();
  expect(judge(paused, history.events()).timings.writeOutagePredicted).toBeNull();
});
