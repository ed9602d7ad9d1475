import { expect, it } from 'vitest';
import { abortAt, beginRun, listFacts, parseFault, span } from '../../judge/testing/parts.js';
import { findOutageEnd, spansHeal } from './endless.js';
import { listHeals } from '../events/heals.js';

const kill = (beganMs: number, healMs = 40_000) => ({
  step: parseFault({ fault: 'kill' }),
  beganMs,
  healing: { t: healMs },
});
const takenAt = (...all: (number | undefined)[]) => ({
  failovers: all.map((atMs) => ({ milestones: { T4: atMs && { atMs } } })),
});

const BEFORE_HEAL = { scenario: { expect: { beforeHeal: 'recovered' } } };

function findEnd({ run = beginRun(), parts = [span(10_000, 45_000)], first = {}, departures = [], ...more }) {
  const facts = listFacts(run);
  const limits = { writeOutage: { isWorstCase: true } };
  const analysis = { facts, limits, scenario: { expect: {}, departures }, injections: [kill(10_000)], failovers: [] };
  const all = { ...analysis, ...more };
  return findOutageEnd({ parts, first }, facts, { ...all, heals: listHeals(facts, all.injections) });
}

// With a ttl of 20 s and a cycle of 1 s, the cluster has 26 s to act. HAProxy's checks take up to 1.5 s.
it.each([
  ['a fault of 26 s', { injections: [kill(14_000)] }, 'endless'],
  ['a shorter one', { injections: [kill(14_001)] }, 'healed'],
  ['both', { injections: [kill(14_001), kill(14_000)] }, 'endless'],
  ['a key that was taken long before the heal, after it or never', takenAt(20_000, 41_000, undefined), 'endless'],
  ['a key that was taken so late that a client still tries the old leader', takenAt(20_000, 38_400), 'healed'],
  ['a part that ends with the heal', { parts: [span(10_000, 11_000), span(12_000, 40_000)] }, 'endless'],
  ['a start that the heal may have caused', { parts: [span(38_000, 45_000)] }, undefined],
  ['the heal of the clean-up', { run: abortAt(beginRun(), 40_000) }, undefined],
  ['a limit that is no worst case', { limits: {} }, 'endless'],
  ['a supervisor that restarts the node', { departures: [{ kind: 'hold' }, { kind: 'restart' }] }, undefined],
  ['another departure', { departures: [{ kind: 'hold' }] }, 'endless'],
  ['`beforeHeal`, and a fault that is too short otherwise', { ...BEFORE_HEAL, injections: [kill(14_001)] }, 'endless'],
  ['`beforeHeal`, and an abort after it', { ...BEFORE_HEAL, first: null, run: abortAt(beginRun(), 45_000) }, 'endless'],
  [
    '`beforeHeal`, and an abort before it',
    { ...BEFORE_HEAL, first: null, run: abortAt(beginRun(), 39_000) },
    'cut-short',
  ],
  ['no end', { first: null, run: beginRun().add({ kind: 'waited', t: 45_000, isCutShort: true }) }, 'cut-short'],
])('the end of an outage with a heal at 40 s and %s', (_what, given, kind) => {
  expect(findEnd(given)?.kind).toBe(kind);
});

it('an outage spans a heal that comes after its start, and no later than its end', () => {
  const spans = (ms: number) => spansHeal(span(10_000, 20_000), { heals: [{ atMs: ms }] });
  expect([10_000, 10_001, 20_000, 20_001].map(spans)).toEqual([false, true, true, false]);
});
