import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { composeDirectory } from '../../../core/paths.js';
import type { EffectiveConfig, RunStart } from '../../../history/events.js';
import { judge } from '../../judge/judge.js';
import { leaderKill, scenario } from '../../judge/testing/cases.js';

type Recorded = Partial<RunStart> & Pick<EffectiveConfig, 'pgbouncer'>;

function conditions(stack: object = {}, { pgbouncer, ...start }: Recorded = {}): Record<string, string> {
  const usual = scenario();
  const events = leaderKill()
    .events()
    .map((event) => (event.kind === 'run-start' ? { ...event, ...start } : event))
    .map((event) => (event.kind === 'config' && pgbouncer ? { ...event, pgbouncer } : event));
  const result = judge({ ...usual, stack: { ...usual.stack, ...stack } }, events);
  return Object.fromEntries(result.conditions.map(({ name, text }) => [name, text]));
}

const POOLED = {
  pgbouncer: { host: '', poolMode: 'session', serverConnectTimeoutMs: 1, serverLoginRetryMs: 1, queryWaitTimeoutMs: 1 },
};
const withNode = (role: string) => ({ nodes: [{ name: 'one', role, ip: '' }] });

it('names the timers in force that are shorter than by default', () => {
  expect(conditions()['short-timers']).toContain('ttl 20 s (default 30), loop_wait 1 s (default 10)');
});

it.each<[string, object, Recorded]>([
  ['raised-priority', {}, { nice: -10 }],
  ['reused-stack', {}, { isReused: true }],
  ['data-in-memory', { settings: { dataDisk: '512m' } }, {}],
  ['consul-elections', {}, withNode('consul')],
  ['small-zookeeper', {}, withNode('zookeeper')],
  ['large-pools', {}, POOLED],
])('lists %s only where the run says so', (name, stack, start) => {
  expect(conditions()).not.toHaveProperty(name);
  expect(conditions(stack, start)).toHaveProperty(name);
});

it.each<[string, object, Recorded]>([
  ['short-timers', { changes: [] }, { profile: 'production' }],
  ['many-connections', { postgresql: { max_connections: 100 } }, {}],
  ['large-pools', { pgbouncer: { default_pool_size: 20 } }, POOLED],
  ['quick-copies', { patroni: { postgresql: { basebackup: [] } } }, {}],
  ['quick-bootstrap', {}, { isReused: true }],
])('leaves out %s for %j %j', (name, stack, start) => {
  expect(conditions({}, POOLED)).toHaveProperty(name);
  expect(conditions(stack, start)).not.toHaveProperty(name);
});

it("says nothing of our images for the user's project, a watched cluster, or a run without a cluster", () => {
  expect(Object.keys(conditions({ project: {} }, withNode('consul')))).toEqual(['one-machine', 'eager-client']);
  expect(Object.keys(conditions({}, { profile: 'watch' }))).toEqual(['eager-client']);
  expect(judge(scenario(), []).conditions).toEqual([]);
});

it.each([
  ['images/patroni/patroni.yml', 'max_connections: 500'],
  ['images/patroni/configure', "[{'checkpoint': 'fast'}]) + no_sync()"],
  ['images/patroni/service/patroni/finish', 'sleep 0.1'],
  ['images/pgbouncer/image/pgbouncer.ini', 'default_pool_size = 800'],
  ['topologies/consul/docker-compose.yml', 'raft_multiplier = ${PATRONI_CHAOS_CONSUL_RAFT_MULTIPLIER:-1}'],
])('quotes what compose/%s has: %s', (file, text) => {
  expect(readFileSync(join(composeDirectory(), file), 'utf8')).toContain(text);
});

it('says when a host gave up its virtual IP', () => {
  const events = leaderKill()
    .events()
    .map((event) => (event.kind === 'fault' ? { ...event, withdraws: true as const } : event));
  expect(judge(scenario(), events).conditions.map(({ name }) => name)).toContain('virtual-ip-given-up');
  expect(JSON.stringify(judge(scenario(), events).conditions)).not.toMatch(/keepalived|advert_int/);
  expect(conditions()).not.toHaveProperty('virtual-ip-given-up');
});
