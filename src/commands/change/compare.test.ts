import { expect, it } from 'vitest';
import { exampleRun } from '../../verdict/report/testing/example.js';
import { parseMaxRegression } from '../campaign/regression.js';
import { compareRuns, DEFAULT_OF_CHANGE } from './compare.js';

const { result: EXAMPLE } = exampleRun();

/** A run whose worst case is `floorS` of timers, and `workS` beside them. */
function run(floorS: number, { workS = 1, isBusy = false, fails = '', end = '', ...more } = {}) {
  const outage = {
    ...EXAMPLE.outages[0],
    floorMs: 1000 * floorS,
    worstMs: 1000 * (floorS + workS),
    ...(end && { end }),
  };
  const failed = fails ? [{ name: fails, verdict: 'fail' }] : [];
  return {
    ...EXAMPLE,
    verdict: fails ? 'fail' : 'pass',
    checks: [{ name: 'fault-effective', verdict: 'pass' }, ...failed],
    outages: [outage],
    timings: { ...EXAMPLE.timings, isMachineBusy: isBusy },
    ...more,
  };
}

const busy = (floorS: number, workS: number) => run(floorS, { workS, isBusy: true });

it.each([
  ['equal runs', [run(30)], [run(30, { workS: 1.3 })], 'pass same'],
  ['longer timers', [run(30)], [run(34)], 'fail slower'],
  ['longer timers within a tenth', [run(30)], [run(33)], 'pass same'],
  ['a short outage that grows by less than 2 s', [run(4)], [run(5.9)], 'pass same'],
  ['shorter timers', [run(30)], [run(20)], 'pass faster'],
  ['equal runs on a busy machine', [busy(30, 4)], [busy(30, 5)], 'pass same'],
  ['much longer timers on a busy machine', [busy(30, 4)], [busy(39, 3)], 'fail slower'],
  ['a slow promotion', [run(30)], [run(30, { workS: 6 })], 'inconclusive unclear, repeat'],
  ['a slow promotion, once', [run(30), run(30)], [run(30, { workS: 6 }), run(30)], 'pass same'],
  ['a slow promotion, twice', [run(30), run(30)], [run(30, { workS: 6 }), run(30, { workS: 6 })], 'fail slower'],
  ['the same on a busy machine', [run(30), run(30)], [busy(30, 6), busy(30, 7)], 'inconclusive unclear'],
  ['longer timers that a starved base hides', [busy(30, 7)], [run(36)], 'inconclusive unclear, repeat'],
  ['a near miss on a busy machine', [busy(30, 2)], [busy(33.5, 2)], 'inconclusive unclear, repeat'],
  ['an outage that no longer ends', [run(30)], [run(20, { end: 'endless' })], 'fail slower'],
  ['an outage that now ends', [run(20, { end: 'endless' })], [run(30)], 'pass faster'],
  ['a broken check', [run(30)], [run(30, { fails: 'stale-writes' })], 'fail same'],
  ['a check that the base fails too', [run(30, { fails: 'rejoin' })], [run(30, { fails: 'rejoin' })], 'pass same'],
  ['another check than the base fails', [run(30, { fails: 'rejoin' })], [run(30, { fails: 'leader' })], 'fail same'],
  ['a limit that both miss', [run(50, { fails: 'write-outage' })], [run(50, { fails: 'write-outage' })], 'fail same'],
  ['a repaired base', [run(50, { fails: 'write-outage' })], [run(30)], 'pass faster'],
  ['no base', [], [run(30)], 'pass unknown'],
  ['no base, and a failed check', [], [run(30, { fails: 'rejoin' })], 'fail unknown'],
  ['a base that formed no cluster', [run(0, { fails: 'cluster-forms', noCluster: {} })], [run(30)], 'pass unknown'],
  ['a run with an open question', [run(30)], [run(30, { verdict: 'inconclusive' })], 'inconclusive same'],
])('%s', (_what, base, change, expected) => {
  const { verdict, outcome, needsRepeat } = compareRuns(base, change, DEFAULT_OF_CHANGE);
  expect(`${verdict} ${outcome}${needsRepeat ? ', repeat' : ''}`).toBe(expected);
});

it('takes the limit of --max-regression', () => {
  const judgeBy = (text: string) => compareRuns([run(30)], [run(31)], parseMaxRegression(text)).verdict;
  expect([judgeBy('500ms'), judgeBy('5%')]).toEqual(['fail', 'pass']);
});
