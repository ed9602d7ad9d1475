import { describe, expect, it } from 'vitest';
import { Comparison } from '../../../core/comparison.js';
import type { HistoryEvent } from '../../../history/events.js';
import { analyse } from '../analyse.js';
import { runCheck } from '../run-check.js';
import { scenario } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { beginRun, listFacts, parseFault, replaceParts } from '../../judge/testing/parts.js';
import { lostWrites } from './lost-writes.js';

/**
 * Each leader in turn has 10 s, in which it acknowledges a write of 256 bytes a second: `+` is kept and `-` is lost.
 * The node after the last of them leads at the end.
 */
function lead(terms: string[], patroni = {}) {
  const run = beginRun({ patroni });
  for (const [index, term] of [...terms, '+'].entries()) {
    const [node, timeline, startMs] = [`patroni${index + 1}`, index + 1, 10_000 * index + 1000];
    run.keyPut(startMs - 400, node).primary(node, { from: startMs, to: startMs + 1 }, timeline);
    for (const [second, fate] of term.split('').entries()) {
      const from = startMs + 1000 * second;
      run.acks({ from, to: from + 1, node, timeline, lost: fate === '-' });
    }
  }
  return run;
}

function analyseFor(expectation: object, run: HistoryBuilder, edit = (event: HistoryEvent): object => event) {
  const { timeline = 1, target = '' } = listFacts(run).probes.at(-1) ?? {};
  const events = run.finalReads(40_000, timeline, target).events();
  return analyse(scenario({}, expectation), events.map(edit));
}

const BOUNDED = { lostWrites: { async: 'bounded' } };

describe('the bound of asynchronous replication', () => {
  // Three lost writes are 768 bytes, of which the last 2 s have 512.
  it.each([
    [['++---'], 2000, 256, 'pass'],
    [['++---'], 2000, 255, 'fail'],
    [['++---', '++-'], 2000, 255, 'fail'],
    [['++-', '++---'], 2000, 255, 'fail'],
    [['++---', '+++++-'], 2000, 255, 'fail'],
    [['+++++-', '---'], 20_000, 511, 'fail'],
    [['--'], 2000, 0, 'pass'],
  ])('for %j, with a ttl of %i ms and a lag of %i bytes: %s', (terms, ttlMs, maximumLagOnFailoverBytes, verdict) => {
    const run = lead(terms, { ttlMs, maximumLagOnFailoverBytes });
    expect(runCheck(lostWrites, analyseFor(BOUNDED, run)).verdict).toBe(verdict);
  });

  it.each([
    ['the oldest write', [11_000]],
    ['the last kept and the first lost write', [12_000, 13_000]],
    ['the last lost write', [14_000]],
  ])('is unknown if one of two leaders gave no position for %s', (_what, timesMs) => {
    const strip = (event: HistoryEvent) => (timesMs.includes(event.t) ? { ...event, lsn: undefined } : event);
    expect(lostWrites.judge(analyseFor(BOUNDED, lead(['++-', '++--']), strip)).verdict).toBe('inconclusive');
  });

  it.each([
    ['the same node on a later timeline', { node: 'patroni1' }],
    ['another node on the same timeline', { timeline: 1 }],
    ['an unknown leader', { node: undefined, timeline: undefined }],
  ])('covers a loss before a kept write of %s', (_who, same) => {
    const whole = analyseFor(BOUNDED, lead(['++-']), (event) =>
      event.kind === 'write' ? { ...event, ...same } : event,
    );
    const leadership = { ...whole.leadership, timelineBefore: null, timelineAfter: null };
    expect(lostWrites.judge(replaceParts(whole, { leadership })).verdict).toBe('pass');
  });

  it('does not apply in synchronous mode, also where nothing was lost', () => {
    const expectation = { lostWrites: { sync: 0, async: '>= 1' } };
    expect(lostWrites.judge(analyseFor(expectation, lead(['++'], { synchronousMode: true }))).verdict).toBe('pass');
  });

  it('is unknown without the settings', () => {
    const run = lead(['++']).without(({ kind }) => kind === 'config');
    expect(lostWrites.judge(analyseFor(BOUNDED, run)).verdict).toBe('inconclusive');
  });

  it.each([
    ['a worst case', { isWorstCase: true }, '++-', 1, 'fail'],
    ['a worst case that lost nothing', { isWorstCase: true }, '++', 1, 'pass'],
    ['a worst case with one primary', { isWorstCase: true }, '++-', 0, 'pass'],
    ['a scenario', {}, '++-', 1, 'pass'],
  ])('does not cover what a route sent to a second primary, in %s', (_what, more, term, count, verdict) => {
    const whole = analyseFor(BOUNDED, lead([term]));
    const splitBrain = { ...whole.splitBrain, routedStale: Array.from({ length: count }) };
    expect(
      lostWrites.judge(replaceParts(whole, { splitBrain, scenario: { ...whole.scenario, ...more } })).verdict,
    ).toBe(verdict);
  });

  it('does not cover the loss of all data', () => {
    const whole = analyseFor(BOUNDED, lead(['--']));
    expect(lostWrites.judge(replaceParts(whole, { ledger: { ...whole.ledger, isWiped: true } })).verdict).toBe('fail');
  });
});

describe('an RPO', () => {
  const judgeRpo = (limit: number, run: HistoryBuilder) => {
    const whole = analyseFor({}, run);
    const expectation = { ...whole.scenario.expect, lostWrites: new Comparison('<=', limit, `${limit}ms`) };
    return lostWrites.judge(replaceParts(whole, { scenario: { ...whole.scenario, expect: expectation } })).verdict;
  };

  it('holds on each route: the load has lost 1 s, and a second route 3 s', () => {
    const run = () => lead(['++--']).acks({ from: 3500, to: 6501, every: 1000, lost: true, route: 'libpq' });
    expect([judgeRpo(2999, run()), judgeRpo(3000, run())]).toEqual(['fail', 'pass']);
  });

  it.each([
    [undefined, 'pass'],
    ['libpq', 'fail'],
  ])('holds for each failure only if the same route had a kept write between them: %s', (route, verdict) => {
    const run = lead(['+-', '-']).acks({ from: 10_800, to: 10_801, node: 'patroni2', timeline: 2, route });
    expect(judgeRpo(5000, run)).toBe(verdict);
  });
});

it.each([
  ['the end', '++-', {}, {}, 'pass'],
  ['the middle', '+-+', {}, {}, 'fail'],
  ['less than the scenario has to show', '++-', { lostWrites: '>= 2' }, {}, 'fail'],
  ['more than --rpo allows', '++-', {}, { lostWrites: { isOption: true } }, 'fail'],
])('the known hazard of a forced failover, which has lost %s', (_what, term, more, limits, verdict) => {
  const whole = analyseFor({ knownHazards: 'pass', ...more }, lead([term], { synchronousMode: true }));
  const step = parseFault({ fault: 'operation', operation: 'failover' });
  const injections = [{ step, beganMs: 9000, effective: { t: 9500 } }];
  expect(runCheck(lostWrites, replaceParts(whole, { injections, limits })).verdict).toBe(verdict);
});

it.each([
  ['a run without writes shows nothing', lead(['']).without(({ kind }) => kind === 'write'), 'inconclusive'],
  ['no stall excuses a loss', lead(['+-']).stall({ from: 3000, to: 7000 }).log(7000, 'patroni3', 'demoting'), 'fail'],
])('%s', (_what, run, verdict) => {
  expect(runCheck(lostWrites, analyseFor({}, run.primary('patroni2', { from: 12_000, to: 12_001 }, 2))).verdict).toBe(
    verdict,
  );
});
