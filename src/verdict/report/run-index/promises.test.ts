import { expect, it } from 'vitest';
import { exampleRun } from '../testing/example.js';
import { tabulatePromises } from './promises.js';

const { result } = exampleRun();

function findCell(changes: object) {
  const run = { ...result, tags: ['core'], userOptions: { rtoMs: 30_000 }, ...changes };
  return JSON.stringify(tabulatePromises([{ path: 'a/1', hasReport: true, result: run }]));
}

it('open sessions that hung fail the promise about writes, although new ones worked in time', () => {
  const hung = { name: 'hung-sessions', verdict: 'fail', expected: '<= 30s', measured: '71 s', evidence: [] };
  expect(findCell({ verdict: 'fail', checks: [...result.checks, hung] })).toContain('✗ hung');
});

it('an outage that the heal ended is a lower bound', () => {
  const writeOutages = { count: 1, longestMs: 34_000, totalMs: 34_000 };
  const outages = [{ kind: 'route', sender: result.route?.name, end: 'healed' }];
  expect(findCell({ outages, timings: { ...result.timings, writeOutages } })).toContain('≥ 34.0 s');
});

it('names the rows that show a worst case, if another shows its measurement', () => {
  const outage = { kind: 'route', sender: result.route?.name, measuredMs: 20_000, unused: [] };
  const rows = [30_000, 20_000].map((worstMs) => {
    const run = { ...result, scenario: `worst-${worstMs}`, tags: ['core'], outages: [{ ...outage, worstMs }] };
    return { path: 'a/1', hasReport: true, result: run };
  });
  expect(JSON.stringify(tabulatePromises(rows))).toContain('at worst for worst-30000,');
});
