import { stringify } from 'yaml';
import { expect, test } from 'vitest';
import { parseScenario } from './load.js';

const text = (steps: object[], more = {}) =>
  stringify({ name: 'lists', steps, expect: { leader: 'any', writeOutage: 'any' }, ...more });
const load = async (steps: object[], more = {}) => (await parseScenario(text(steps, more), 'lists.yaml')).scenario;
const KILL = { fault: 'kill', id: 'dead' };

test('faults and other steps take a list, and the stored scenario reads the same', async () => {
  const scenario = await load([
    { sql: 'SELECT 1', target: ['leader', 'all-replicas'], id: 'asked' },
    { fault: 'partition', target: 'leader', from: ['all-dcs', 'patroni3'], ports: 2379 },
    { ...KILL, target: ['any-replica', 'any-replica', 'etcd1'] },
    { heal: 'dead' },
    { waitForLog: 'started', target: [{ step: 'dead' }, 'haproxy'] },
  ]);
  expect(scenario.steps).toMatchObject([
    { target: 'leader, all-replicas' },
    { from: 'all-dcs, patroni3', ports: [2379] },
    { target: 'any-replica, any-replica, etcd1' },
    {},
    { target: 'step dead, haproxy' },
  ]);
  expect((await parseScenario(stringify(JSON.parse(JSON.stringify(scenario))), 'stored')).scenario).toEqual(scenario);
});

test('a list with the leader in it is a fault on the leader', async () => {
  const steps = [{ ...KILL, target: ['leader', 'etcd1'], hold: 'until-failover' }, { heal: 'all' }];
  const expected = { leader: 'changes', writeOutage: 'predicted', timeline: '+1', rejoin: 'rewind' };
  expect((await load(steps, { expect: expected })).expect.rejoin).toMatchObject({ means: 'rewind' });
});

test.each<[object[], RegExp]>([
  [[{ ...KILL, target: ['patroni1', 'patroni9'] }], /got patroni9/],
  [[{ ...KILL, target: [] }], /got an empty list/],
  [[{ ...KILL, target: ['any-replica', 'any-replica', 'any-replica'] }], /at most 2 of any-replica/],
  [[{ ...KILL, target: ['leader', { step: 'none' }] }], /earlier fault step, got none/],
  [[{ sql: 'SELECT 1', target: ['leader', 'etcd1'] }], /a Patroni node, got etcd1/],
  [
    [
      { ...KILL, target: ['patroni1', 'patroni2'] },
      { exec: 'true', target: 'patroni2' },
    ],
    /step 1 has stopped/,
  ],
  [[{ ...KILL, target: ['etcd1', 'patroni2'], hold: 'until-recovered' }], /waits for every node/],
  [
    [{ fault: 'operation', operation: 'switchover', target: 'leader', candidate: ['patroni1', 'patroni2'] }],
    /one node/,
  ],
  [[{ sql: 'SELECT 1', target: 'all' }], /write \[leader, all-replicas\]/],
])('%j is refused once', async (steps, message) => {
  const error = await load(steps).catch((thrown: unknown) => (thrown as Error).message);
  expect(error).toMatch(message);
  expect(error).not.toContain('\n');
});
