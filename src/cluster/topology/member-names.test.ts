import { expect, it } from 'vitest';
import { stackFrom } from '../../scenario/file/stack-file.js';
import { readCompose } from './compose-services.js';
import { resolveStack } from './resolve-stack.js';

/** One name is the key of another node, so a second translation would show. */
const nodeNames = { patroni1: 'patroni2', patroni2: 'PG-2.example', patroni3: 'db3' };

async function resolve(written: object) {
  const { topology, settings } = await resolveStack(await stackFrom({ nodeNames, ...written }, ''));
  const { services } = readCompose(topology.composeFile);
  return { topology, settings, variablesOf: (key = '') => services[key]?.['environment'] as Record<string, string> };
}

it('gives Patroni and our HAProxy the name of each member', async () => {
  const { topology, variablesOf } = await resolve({});
  const members = topology.services.filter(({ role }) => role === 'patroni');
  expect(Object.fromEntries(members.map(({ key, name }) => [key, name]))).toEqual(nodeNames);
  expect(members.map(({ key }) => variablesOf(key).HOSTNAME)).toEqual(Object.values(nodeNames));
  expect(variablesOf('haproxy').CHAOS_HAPROXY_NODES).toBe('patroni2=patroni1 PG-2.example=patroni2 db3=patroni3');
});

it("names the servers of the user's HAProxy, and leaves their hosts", async () => {
  const haproxy = `listen primary
  bind *:5000
  option httpchk GET /primary
  use-server patroni1 if { srv_is_up(primary/patroni2) }
  server patroni1 patroni1:5432 check port 8008
  server patroni1-2 patroni1:5432 track primary/patroni1
  server patroni2 patroni2:5432 check port 8008`;
  const { variablesOf } = await resolve({ haproxy });
  expect(variablesOf('haproxy').CHAOS_OWN_HAPROXY_CFG.split('\n').slice(3)).toEqual([
    '  use-server patroni2 if { srv_is_up(primary/PG-2.example) }',
    '  server patroni2 patroni1:5432 check port 8008',
    '  server patroni2-2 patroni1:5432 track primary/patroni2',
    '  server PG-2.example patroni2:5432 check port 8008',
  ]);
});

it('spells a member as each setting needs it', async () => {
  const { settings } = await resolve({
    tags: { patroni1: { replicatefrom: 'patroni2' } },
    patroni: { slots: { patroni2: { type: 'physical' } } },
    postgresql: {
      synchronous_standby_names: 'ANY 1 (patroni2,patroni3)',
      synchronized_standby_slots: 'patroni2,patroni3',
    },
  });
  expect(settings.passThrough).toMatchObject({
    tags: { patroni2: { replicatefrom: 'PG-2.example' } },
    patroni: { slots: { pg_2_example: { type: 'physical' } } },
    postgresql: {
      synchronous_standby_names: 'ANY 1 ("PG-2.example","db3")',
      synchronized_standby_slots: 'pg_2_example,db3',
    },
  });
});
