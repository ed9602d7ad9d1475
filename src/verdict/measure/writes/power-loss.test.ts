import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { scenario } from '../../judge/testing/cases.js';
import { stuckReplica } from '../../judge/testing/stuck-replica.js';
import { tellRun } from '../../judge/testing/tell-run.js';

function reasonOf(fault: string, fsync: string | boolean): string | null | undefined {
  const hit = { fault, target: 'patroni3', node: 'patroni3', injection: 2 };
  const events = stuckReplica({ error: null }).fault(hit, { effective: 10_500, healed: 10_600 }).events();
  const { checks } = judge(scenario({ stack: { postgresql: { fsync } } }), events);
  return checks.find(({ name }) => name === 'convergence')?.reason;
}

it('blames fsync only if it was off in a power loss', () => {
  expect(reasonOf('power-loss', 'off')).toContain('With fsync off, a power loss');
  expect(reasonOf('power-loss', false)).toContain('With fsync off, a power loss');
  expect(reasonOf('power-loss', 'on')).not.toContain('fsync');
  expect(reasonOf('kill', 'off')).not.toContain('fsync');
});

it('names the nodes with damaged data in the headline', () => {
  const events = stuckReplica({ error: null }).log(11_000, 'patroni3', 'data-damaged').events();
  expect(tellRun(judge(scenario(), events))).toContain('PostgreSQL found damaged data on patroni3.');
});
