import { expect, it } from 'vitest';
import { ANY, issuesOf } from '../../file/testing/issues.js';

it('is healed before its node is restarted: the small disk is in memory, and empty afterwards', () => {
  const full = { fault: 'disk-full', target: 'patroni1' } as const;
  const restart = { fault: 'restart', target: 'patroni1' } as const;
  const issues = (steps: Parameters<typeof issuesOf>[0]) => issuesOf(steps, ANY, { settings: { dataDisk: '256m' } });
  expect(issues([full, restart])).toEqual([
    'steps.1.target: expected a heal of step 1 before patroni1 is faulted again, got none',
  ]);
  expect(issues([full, { heal: 'all' }, restart])).toEqual([]);
});

it('is healed with the death of its node, whose start ends it', () => {
  const full = { fault: 'disk-full', target: 'patroni1' } as const;
  const kill = { fault: 'kill', target: 'patroni1', id: 'death' } as const;
  const issues = (steps: Parameters<typeof issuesOf>[0]) => issuesOf(steps, ANY, { settings: { dataDisk: '256m' } });
  expect(issues([full, kill, { heal: 'death' }])).toEqual([
    'steps.2.heal: expected all, since the start of the node also ends disk-full of step 1, got death',
  ]);
  expect(issues([full, kill, { heal: 'all' }])).toEqual([]);
});
