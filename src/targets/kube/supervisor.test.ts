import { expect, it } from 'vitest';
import { UNIT } from '../inspect/patroni.js';
import { withSupervisors } from './supervisor.js';

it.for([
  ['container', ['the death of Patroni']],
  ['/run/service/patroni', [UNIT]],
  ['', [UNIT]],
] as const)('under the supervisor %j, an import lists %j', ([supervisor, listed]) => {
  const assumed = [
    { at: 'not known', was: UNIT, why: 'assumed: it leaves PostgreSQL running', kind: 'default' as const },
  ];
  expect(withSupervisors(assumed, new Map([['db-0', supervisor]])).map(({ was }) => was)).toEqual(listed);
});
