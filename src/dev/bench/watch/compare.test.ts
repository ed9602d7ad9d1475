import { expect, it } from 'vitest';
import type { Milestone, PhaseTiming } from '../../../verdict/measure/results.js';
import { compare, reportOf, summaryOf, type Measured } from './compare.js';

const at = (atMs: number): Milestone => ({ atMs, source: 'test', uncertaintyMs: 0, event: 1 });
const phase = (measuredMs: number): PhaseTiming => ({ measuredMs, uncertaintyMs: 0 });

const run: Measured = {
  scenario: 'leader-kill',
  startedAt: '2026-01-01T00:00:00.000Z',
  timings: {
    milestones: { T0: at(10_000), T4: at(30_000) },
    phases: { detection: phase(20_000), routing: phase(300), client: phase(50) },
    writeOutageMs: 22_000,
    writeOutageBetween: { minMs: 21_900, maxMs: 22_000 },
  },
};
/** Its clock began 5 s later, and it does not see the proxy. */
const seen: Measured = {
  scenario: 'watch',
  startedAt: '2026-01-01T00:00:05.000Z',
  timings: {
    milestones: { T0: at(5040), T4: at(25_010) },
    phases: { detection: phase(19_970), client: phase(360) },
    writeOutageMs: 22_205,
    writeOutageBetween: { minMs: 22_030, maxMs: 22_205 },
  },
};

it('compares phases by their length and moments by the wall clock', () => {
  const comparison = compare(run, seen);
  expect(comparison.phases).toEqual({ detection: -30, client: 10, 'write outage': 205 });
  expect(comparison.apart).toEqual({ detection: 30, client: 10, 'write outage': 30 });
  expect(comparison.moments).toEqual({ T0: 40, T4: 10 });
  const [detection, election] = summaryOf([comparison], 25);
  expect(detection).toEqual({ phase: 'detection', compared: 1, medianMs: 30, worstMs: 30, above: 1, apart: 1 });
  expect(election).toMatchObject({ compared: 0, above: 0 });
});

it('finds the report of the same failover', () => {
  const other = { ...seen, startedAt: '2026-01-01T00:01:05.000Z' };
  expect(reportOf(run, [other, seen])).toBe(seen);
  expect(reportOf(run, [other])).toBeUndefined();
});
