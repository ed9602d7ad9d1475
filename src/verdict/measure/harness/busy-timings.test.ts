import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario, steady, STEADY_SCENARIO } from '../../judge/testing/cases.js';

it.each([
  ['throughout the outage', AT.killed, AT.drain, true],
  ['for a small part of it', AT.killed, AT.killed + 5000, false],
  ['while the old leader rejoins', AT.drain - 5000, AT.drain, false],
])('tells whether the times are of a busy machine: saturated %s', (_when, from, to, isBusy) => {
  expect(judge(scenario(), leaderKill().machine({ from, to }).events()).timings.isMachineBusy).toBe(isBusy);
});

it('goes by the whole run where writes were never down', () => {
  const events = steady().machine({ from: 0, to: 20_000 }).events();
  expect(judge(STEADY_SCENARIO, events).timings).toMatchObject({ writeOutageMs: 0, isMachineBusy: true });
});
