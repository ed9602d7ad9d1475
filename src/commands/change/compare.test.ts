import { expect, it } from 'vitest';
import { exampleRun } from '../../verdict/report/testing/example.js';
import { DEFAULT_OF_CHANGE, parseMaxRegression } from '../campaign/regression.js';
import { compareRuns } from './compare.js';

const { result: EXAMPLE } = exampleRun();

/** A run whose worst case is `floorS` of timers, and `workS` beside them. */
function run(floorS: number, { workS = 1, isBusy = false, fails = '', end = '', ...more } = {}) {
  const outage = {
    ...EXAMPLE.outages[0],
    floorMs: 1000 * floorS,
    worstMs: 1000 * (floorS + workS),
    ...(end && { end }),
  };
  const failed = fails ? [{ name: fails, verdict: 'fail', measured: 'no' }] : [];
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
  ['a base that only load has slowed', [busy(4, 20)], [run(4)], 'pass same'],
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
  ['a base that the machine has spoiled', [run(30, { verdict: 'error' })], [run(30)], 'inconclusive unknown'],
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

const failing = (check: object) =>
  run(30, { verdict: 'fail', checks: [...run(30).checks, { verdict: 'fail', ...check }] });
const steps = (...numbers: number[]) =>
  failing({ name: 'steps', failures: numbers.map((one) => ({ key: `${one}`, reason: `step ${one}` })) });
const rejoin = (measured: string, excessMs?: number) => failing({ name: 'rejoin', measured, excessMs, reason: 'late' });
const stale = (count: number) => failing({ name: 'stale-writes', measured: `${count}`, reason: 'stale' });

it.each([
  ['the same step', steps(1), steps(1), 'pass', []],
  ['fewer steps', steps(1, 3), steps(3), 'pass', []],
  ['a further step', steps(1), steps(1, 3), 'fail', ['step 3']],
  ['another step', steps(1), steps(3), 'fail', ['step 3']],
  ['the same step on more nodes', steps(1), steps(1, 1), 'fail', ['step 1']],
  ['a node that is late on both sides', rejoin('rewind, 41.0 s', 1000), rejoin('rewind, 48.0 s', 8000), 'pass', []],
  ['a node that is much later', rejoin('rewind, 41.0 s', 1000), rejoin('rewind, 90.0 s', 50_000), 'fail', ['late']],
  ['a late node that no longer returns', rejoin('rewind, 41.0 s', 1000), rejoin('not back'), 'fail', ['late']],
  ['about as many stale writes', stale(94), stale(101), 'pass', []],
  ['many more stale writes', stale(2), stale(300), 'fail', ['stale']],
])('within a check that both sides fail: %s', (_what, base, change, verdict, added) => {
  expect(compareRuns([base], [change], DEFAULT_OF_CHANGE)).toMatchObject({ verdict, added });
});

it('excuses no failure of a scenario that the change has edited', () => {
  expect(compareRuns([steps(1)], [steps(1)], DEFAULT_OF_CHANGE, false).verdict).toBe('fail');
});
