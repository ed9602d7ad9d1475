import { expect, it } from 'vitest';
import { judge } from '../judge/judge.js';
import { scenario, steady } from '../judge/testing/cases.js';

const ASKED = scenario({ steps: [] }, { leader: 'stays', writeOutage: 'any', timeline: 'same', readOutage: '< 1s' });

it.each([
  ['OPTIONS /replica?lag=1MB', 'OPTIONS /read-only?lag=1MB'],
  ['GET /replica', 'GET /read-only'],
  ['GET /read-only?lag=1MB', undefined],
])('keeps the parameters of the check %s when the leader is to take reads', (roCheck, value) => {
  const events = steady()
    .without(({ kind, t }) => kind === 'read' && t > 12_000 && t < 16_000)
    .failedReads({ from: 12_010, to: 16_000 })
    .server(12_000, 'patroni2', false, 'postgres_ro')
    .server(12_000, 'patroni3', false, 'postgres_ro')
    .events()
    .map((event) => (event.kind === 'config' ? { ...event, haproxy: { ...event.haproxy, roCheck } } : event));
  const { verdict, causes } = judge(ASKED, events);
  expect([verdict, causes?.[0]?.fixes?.[0]?.edits?.[0]?.value]).toEqual(['fail', value]);
});
