import { expect, it } from 'vitest';
import { isExcusedByMachine } from '../../../run/jobs/repeats.js';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario, withDue } from '../../judge/testing/cases.js';

it('a fault that is in force at its worst moment passes', () => {
  expect(judge(scenario(), withDue(leaderKill(), AT.killed + 1).events()).verdict).toBe('pass');
});

it('a fault that comes after its worst moment does not pass', () => {
  expect(judge(scenario(), withDue(leaderKill(), AT.killed - 1400).events())).toMatchObject({
    verdict: 'inconclusive',
    cause: expect.stringContaining('it took effect 1.40 s after its worst moment') as string,
  });
});

it('a brief fault for which no cycle was seen does not pass', () => {
  expect(judge(scenario(), withDue(leaderKill(), null).events())).toMatchObject({
    verdict: 'inconclusive',
    cause: expect.stringContaining('no cycle of the HA loop was seen') as string,
  });
});

it('a late run is repeated if the machine was busy', () => {
  const busy = withDue(leaderKill(), AT.killed - 1400).machine({ from: AT.killed - 3000, to: AT.drain });
  expect(isExcusedByMachine({ result: judge(scenario(), busy.events()), failure: null })).toBe(true);
});

it('the harm of a late fault stands', () => {
  const history = withDue(leaderKill({ lost: 3 }), AT.killed - 1400);
  expect(judge(scenario({}, { lostWrites: 0 }), history.events()).verdict).toBe('fail');
});
