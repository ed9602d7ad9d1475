import { expect, it } from 'vitest';
import { span } from '../../judge/testing/parts.js';
import { listClientRecords } from './client-records.js';

const route = (name: string) => ({
  name,
  records: [{ ...span(0, 9000), parts: [span(0, 9000)], timers: [{ of: name, isOfRouter: true }], workMs: 0 }],
});

it.each([
  ['pgbouncer', ['pgbouncer']],
  ['libpq', ['libpq']],
  ['elsewhere', ['haproxy']],
])("a client on the route %s has that route's timers, or else the load's", (name, timers) => {
  const client = { route: name, outages: [span(1000, 4000), span(4500, 6000), span(6500, 9000)], intervalMs: 200 };
  const routeOutages = ['haproxy', 'pgbouncer', 'libpq'].map(route);
  expect(
    listClientRecords(client, {
      routeOutages,
      facts: { steps: [] },
      injections: [],
      heals: [],
      scenario: {},
      limits: {},
    }),
  ).toMatchObject([
    // Each of the six ends may be off by one interval.
    { ...span(1000, 9000), between: { minMs: 5800, maxMs: 7000 }, timers: timers.map((of) => ({ of })) },
  ]);
});
