import { describe, expect, it } from 'vitest';
import { analyse } from '../analyse.js';
import { runCheck } from '../run-check.js';
import { scenario } from '../../judge/testing/cases.js';
import { history, type HistoryBuilder } from '../../judge/testing/history.js';
import { abortAt, beginRun, listFacts, replaceParts, span } from '../../judge/testing/parts.js';
import { judgeReads, readOutage } from './read-outage.js';

/** Reads fail from 10 s on, until `backMs` or the end of the load at 60 s. Writes work all the time. */
const failReads = (backMs = 60_000) =>
  beginRun()
    .acks({ from: 1000, to: 60_001, every: 1000 })
    .reads({ from: 9800, to: 10_001, every: 200 })
    .failedReads({ from: 10_200, to: backMs, every: 200 })
    .reads({ from: backMs, to: 60_000, every: 200 });
const analyseFor = (expectation: object, run: HistoryBuilder) => analyse(scenario({}, expectation), run.events());
const wait = (run: HistoryBuilder, what: string, more = {}) =>
  run.add({ kind: 'waited', t: 59_000, fromMs: 50_000, what, ...more });

describe('reads that are down for 3 s, measured every 20 ms', () => {
  it.each([
    ['any', 'pass'],
    ['<= 3020ms', 'pass'],
    ['<= 3019ms', 'inconclusive'],
  ])('against %s: %s', (limit, verdict) => {
    expect(readOutage.judge(analyseFor({ readOutage: limit }, failReads(13_000))).verdict).toBe(verdict);
  });

  it('may have been lengthened by a stall in that time', () => {
    const { delay } = readOutage.judge(analyseFor({ readOutage: '< 1s' }, failReads(13_000)));
    expect(delay).toMatchObject({ during: [span(10_000, 13_000)], workMs: 0 });
  });

  it("on a second route are that route's own", () => {
    const ofLoad = analyseFor({ readOutage: '< 5s' }, failReads(20_000));
    expect(judgeReads(listFacts(failReads(13_000)), ofLoad).verdict).toBe('pass');
  });
});

describe('reads that never come back', () => {
  const hit = (...nodes: string[]) => ({ injections: nodes.map((node) => ({ node, healing: null })) });
  const drill = { rejoin: 'eventually' } as const;

  it.each([
    ['just after the only replicas did', drill, {}, failReads(), 'inconclusive'],
    ['although the run has waited for something else', drill, {}, wait(failReads(), 'writes'), 'inconclusive'],
    ['although it has waited for them', drill, {}, wait(wait(failReads(), 'writes'), 'reads'), 'fail'],
    ['15 s after the replicas', drill, { rejoin: { healedMs: 40_000, ms: 4998 } }, failReads(), 'fail'],
    ['and the replicas do not either', drill, { rejoin: { healedMs: 50_000, ms: null } }, failReads(), 'fail'],
    ['although one replica was spared', drill, hit('patroni2'), failReads(), 'fail'],
    ['in a scenario', {}, {}, failReads(), 'fail'],
    ['before a wait is cut short', {}, {}, wait(failReads(), 'writes', { isCutShort: true }), 'inconclusive'],
  ])('%s', (_what, kind, more, run, verdict) => {
    const rejoin = { healedMs: 40_000, ms: 10_000 };
    const parts = { ...hit('patroni2', 'patroni3'), leadership: { after: 'patroni1' }, rejoin, ...more };
    expect(readOutage.judge(replaceParts(analyse(scenario({}, kind), run.events()), parts)).verdict).toBe(verdict);
  });

  it('are undecided in an aborted run, and if a stall took half of that time', () => {
    const runs = [abortAt(failReads(), 59_000), failReads().stall({ from: 10_000, to: 40_000 })];
    expect(runs.map((run) => runCheck(readOutage, analyseFor({}, run)).verdict)).toEqual([
      'inconclusive',
      'inconclusive',
    ]);
  });
});

it.each([
  ['come back with the heal', failReads(41_000), 'read-outage'],
  ['never come back', failReads(), 'failed-check'],
  ['are still down at an abort', abortAt(failReads(), 59_000), 'read-outage'],
])('a drill fails if reads are down while writes work, and %s', (_what, run, harm) => {
  run.fault({ fault: 'kill', target: 'any-replica', node: 'patroni2' }, { effective: 10_000, healing: 40_000 });
  const analysis = analyseFor({ beforeHeal: 'recovered' }, run);
  expect(runCheck(readOutage, analysis)).toMatchObject({
    verdict: 'fail',
    harms: [harm],
  });
  expect(readOutage.judge(analysis).delay.during).toMatchObject([{ fromMs: 10_000 }]);
});

it.each([
  [
    'errors for less time than the harness was late',
    failReads(10_400).loopDelay({ from: 10_000, to: 11_000 }, 500),
    'inconclusive',
  ],
  [
    'a pause of 400 ms on a machine that was only a little busy',
    failReads(10_400)
      .without(({ outcome }) => outcome === 'rejected')
      .machine({ from: 9000, to: 11_000 }, { cpuStalledShare: 0.4, idleShare: 0.4 }),
    'fail',
  ],
])('where no read outage is allowed, %s: %s', (_what, run, verdict) => {
  expect(runCheck(readOutage, analyseFor({ readOutage: 'none' }, run)).verdict).toBe(verdict);
});

it('a run without readers has no read outage to judge', () => {
  expect(readOutage.judge(analyseFor({}, history().start({ readsPerSecond: 0 })))).toBeNull();
});

it('reads that came back too late fail even if the wait for them was cut short', () => {
  const run = wait(failReads(13_000), 'reads', { isCutShort: true });
  expect(runCheck(readOutage, analyseFor({ readOutage: '< 1s' }, run)).verdict).toBe('fail');
});

it.each([
  [[], true],
  [['readOutage'], undefined],
])("in an application's test that expects %j, an undecided read outage is a note: %s", (testExpects, isNote) => {
  const whole = analyseFor({ readOutage: '<= 3019ms' }, failReads(13_000));
  const analysis = replaceParts(whole, { scenario: { ...whole.scenario, testExpects } });
  const check = runCheck(readOutage, analysis);
  expect([check.verdict, check.isNote]).toEqual(['inconclusive', isNote]);
});
