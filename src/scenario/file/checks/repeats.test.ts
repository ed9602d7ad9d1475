import { expect, it } from 'vitest';
import { issuesOf, type Steps } from '../testing/issues.js';

const cut = { fault: 'partition', target: 'leader', repeat: 'until-demotion' } as const;

it.for(['partition', 'pause'] as const)('repeats %s on the leader', (fault) => {
  expect(issuesOf([{ ...cut, fault }])).toEqual([]);
});

it.for<[string, Steps]>([
  ['the target leader', [{ ...cut, target: 'any-replica' }]],
  ['a fault that the leader can outlast', [{ ...cut, fault: 'kill' }]],
  ['no hold', [{ ...cut, hold: '5s' }]],
  ['no other fault', [cut, { fault: 'kill', target: 'any-replica' }]],
])('expects %s', ([what, steps]) => {
  expect(issuesOf(steps)).toEqual([expect.stringContaining(`steps.0.repeat: expected ${what}`)]);
});
