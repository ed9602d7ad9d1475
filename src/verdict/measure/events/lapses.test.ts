import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario, withEnd } from '../../judge/testing/cases.js';

const END = { lapse: 'something else had started patroni1' };
const CAUSE = 'The fault kill of patroni1 did not last until its heal: something else had started patroni1.';

it.each([{}, { leader: 'stays' }, { staleWrites: '> 0' }, { lostWrites: '> 0' }] as const)(
  'a fault that ended early is the cause, whatever was expected of it: %j',
  (expected) => {
    const busy = leaderKill().machine({ from: AT.killed, to: AT.drain });
    for (const history of [leaderKill(), busy])
      expect(judge(scenario({}, expected), withEnd(history, END).events())).toMatchObject({
        verdict: 'inconclusive',
        cause: CAUSE,
      });
  },
);

it('a lost write stands', () => {
  const { verdict, cause } = judge(scenario({}, { lostWrites: 0 }), withEnd(leaderKill({ lost: 3 }), END).events());
  expect([verdict, cause]).toEqual(['fail', expect.stringContaining('3 acknowledged writes')]);
});

it('a reset by the watchdog ends a fault rightly', () => {
  const history = withEnd(leaderKill().log(20_000, 'patroni1', 'watchdog-reset'), END);
  const { checks } = judge(scenario(), history.events());
  expect(checks.find(({ name }) => name === 'fault-effective')?.verdict).toBe('pass');
});
