import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { scenario, steady } from '../../judge/testing/cases.js';

const ASKED = scenario(
  { steps: [{ fault: 'operation', operation: 'switchover', target: 'leader' }] },
  { leader: 'any', writeOutage: 'any', timeline: 'any' },
);

it.each([
  [false, 'patroni1: refused', /^Patroni refused the request/],
  [true, 'patroni1: failed', /^The switchover failed after Patroni had demoted patroni1/],
])('tells a refusal from a switchover that began: %s', (hasBegun, measured, cause) => {
  const history = steady((builder) => {
    const fault = {
      fault: 'operation',
      operation: 'switchover',
      target: 'leader',
      node: 'patroni1',
      outcome: 'refused',
    };
    builder.fault(fault, { injecting: 15_000, effective: 15_010 });
    const key = { kind: 'leader-key', unc: 0, src: 'etcd-watch' } as const;
    if (hasBegun) builder.add({ ...key, t: 16_000, op: 'delete' });
    if (hasBegun) builder.add({ ...key, t: 17_000, op: 'put', holder: 'patroni1' });
    return builder;
  });
  const events = history
    .events()
    .map((event) =>
      event.kind === 'fault' && event.stage === 'effective'
        ? { ...event, refusedMs: 18_000, proof: '503: Switchover failed' }
        : event,
    );
  const { checks, causes } = judge(ASKED, events);
  expect(checks.find(({ name }) => name === 'answers')).toMatchObject({ verdict: 'fail', measured });
  expect(causes?.[0]?.observed).toMatch(cause);
});
