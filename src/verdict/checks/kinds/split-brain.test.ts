import { expect, it } from 'vitest';
import { analyse } from '../analyse.js';
import { runCheck } from '../run-check.js';
import { FROZEN_SCENARIO, scenario } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { beginRun, replaceParts } from '../../judge/testing/parts.js';
import { routedSplitBrain } from './routed-split-brain.js';
import { staleWrites } from './split-brain.js';

const during = (from: number, to: number) => ({ from, to, every: 500 });

/** Patroni is frozen on patroni1, which takes writes until `untilMs`. patroni2 takes them from 30 s to 35 s. */
const freeze = (untilMs: number) =>
  beginRun()
    .fault({ fault: 'process', target: 'leader', node: 'patroni1' }, { effective: 10_000 })
    .keyPut(29_500, 'patroni2')
    .primary('patroni1', during(28_100, untilMs), 1)
    .acks(during(28_100, untilMs))
    .primary('patroni2', during(30_000, 35_000), 2)
    .acks({ ...during(30_000, 35_000), node: 'patroni2', timeline: 2 })
    .replica('patroni3', during(28_000, 35_000), 1);
const analyseFor = (expectation: object, run: HistoryBuilder, more = {}) =>
  analyse(scenario({ steps: FROZEN_SCENARIO.steps, ...more }, expectation), run.events());

it.each([
  ['no direct write', 'direct-write', []],
  ['a blind observer', undefined, [{ kind: 'answers' }]],
])('stale writes that were seen fail a run with %s', (_what, missing, blindness) => {
  const run = freeze(32_000).without(({ kind }) => kind === missing);
  expect(runCheck(staleWrites, replaceParts(analyseFor({}, run), { blindness })).verdict).toBe('fail');
});

it.each([
  ['a watchdog has prevented it', 29_000, true, 'pass'],
  ['nothing has prevented it', 29_000, false, 'fail'],
  ['a watchdog came after only a few', 31_000, true, 'fail'],
])('a scenario that shows a split-brain has too few stale writes, and %s', (_what, untilMs, isReset, verdict) => {
  const run = isReset ? freeze(untilMs).log(untilMs, 'patroni1', 'watchdog-reset') : freeze(untilMs);
  expect(staleWrites.judge(analyseFor({ staleWrites: '>= 100' }, run, { hazard: 'Two primaries.' })).verdict).toBe(
    verdict,
  );
});

it.each([
  [{}, 'pass'],
  [{ staleWrites: 0, routedStaleWrites: 0 }, 'pass'],
  [{ staleWrites: '>= 100', routedStaleWrites: '>= 100' }, 'fail'],
])('a known hazard excuses too many stale writes, and not too few: %j', (expectation, verdict) => {
  const analysis = analyseFor({ knownHazards: 'pass', ...expectation }, freeze(32_000));
  expect([staleWrites, routedSplitBrain].map((check) => runCheck(check, analysis).verdict)).toEqual([verdict, verdict]);
});

it('no stall excuses a split-brain', () => {
  const run = freeze(32_000).stall({ from: 12_000, to: 16_000 }).log(16_000, 'patroni3', 'demoting');
  const analysis = analyseFor({}, run);
  expect([staleWrites, routedSplitBrain].map((check) => runCheck(check, analysis).verdict)).toEqual(['fail', 'fail']);
});

it('too few stale writes are undecided if some answers did not name their node', () => {
  const analysis = replaceParts(analyseFor({ staleWrites: '>= 1' }, freeze(29_000)), {
    blindness: [{ kind: 'answers' }],
  });
  expect(staleWrites.judge(analysis).verdict).toBe('inconclusive');
});

it.each([
  ['the load had no acknowledged write', 'write', []],
  ['some answers did not name their node', undefined, [{ kind: 'answers' }]],
])('no split-brain is ruled out if %s', (_what, missing, blindness) => {
  const run = freeze(29_000).without(({ kind }) => kind === missing);
  const analysis = replaceParts(analyseFor({}, run), { blindness });
  for (const check of [staleWrites, routedSplitBrain]) expect(runCheck(check, analysis).verdict).toBe('inconclusive');
});
