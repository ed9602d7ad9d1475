import { expect, it } from 'vitest';
import { issuesOf, type Steps } from '../testing/issues.js';

const missing = { fault: 'missing-program', target: 'patroni1', program: 'pg_rewind' } as const;

it.each<[string, Steps[number]]>([
  ['latency', { fault: 'latency', target: 'patroni1', delay: '50ms' }],
  ['a missing program', missing],
  ['a pause of PgBouncer', { fault: 'pgbouncer-pause', target: 'patroni1' }],
])('refuses %s on a node where it is in force', (_what, step) => {
  const issue = 'steps.1.target: expected a heal of step 1 before patroni1 is faulted again, got none';
  expect(issuesOf([step, step])).toContain(issue);
  expect(issuesOf([step, { heal: 'all' }, step])).not.toContain(issue);
});

it('takes two programs that are missing on one node', () => {
  expect(issuesOf([missing, { ...missing, program: 'pg_basebackup' }])).toEqual([]);
});
