import { expect, it } from 'vitest';
import { Comparison } from '../../core/comparison.js';
import { abortAt, beginRun, listFacts, span } from '../judge/testing/parts.js';
import { findUserLimitMs, judgeRouteWrites } from './route-limits.js';

const atMost = (ms: number) => new Comparison('<=', ms, `<= ${ms}ms`);

it.each([
  [{ origin: 'user', bound: atMost(5000) }, 5000],
  [{ origin: 'user', bound: 'none' }, 0],
  [{ origin: 'user', bound: 'any' }, undefined],
  [{ origin: 'demonstration', bound: atMost(5000) }, undefined],
])("the user's limit in %j is %s", (writeOutage, ms) => {
  expect(findUserLimitMs({ limits: { writeOutage } }, 'writeOutage')).toBe(ms);
});

const RECORD = { parts: [span(0, 3000)], between: { minMs: 3000, maxMs: 3000 }, timers: [], evidence: [] };

it.each([
  ['no outage', [], beginRun(), 1000, 'pass'],
  ['no outage, but too few writes to see one of that length', [], beginRun(), 999, 'inconclusive'],
  ['no outage until an abort', [], abortAt(beginRun(), 9000), 5000, 'inconclusive'],
  ['too long an outage before an abort', [RECORD], abortAt(beginRun(), 9000), 2000, 'fail'],
])('a route with ten writes a second and %s', (_what, records, run, limitMs, verdict) => {
  const facts = listFacts(run);
  expect(
    judgeRouteWrites({ facts, records }, atMost(limitMs), {
      facts,
      limits: {},
      injections: [],
      scenario: { expect: {} },
    }).verdict,
  ).toBe(verdict);
});
