import { expect, it } from 'vitest';
import { synchronousStandbys } from './client.js';

it.each([
  [{ nosync: 'false' }, 1],
  [{ sync_priority: 0 }, 1],
  [{ nostream: 'on' }, 1],
  [{ replicatefrom: 'b' }, 1],
  [{ replicatefrom: 'a' }, 0],
  [{ nosync: false, sync_priority: 0 }, 0],
])('a replica with the tags %j counts as %i that is never synchronous', (tags, never) => {
  const members = [
    { name: 'a', role: 'leader', state: 'running', tags },
    { name: 'b', role: 'sync_standby', state: 'streaming' },
    { name: 'c', role: 'replica', state: 'streaming', tags },
  ];
  expect(synchronousStandbys(members)).toEqual({ named: 1, never });
});
