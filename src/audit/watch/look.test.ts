import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import { recordedDcs } from '../../cluster/components/dcs-models.js';
import { UNKNOWN_ROUTER } from '../../cluster/components/router-models.js';
import { describeForecast } from './forecast.js';
import { lookAt } from './look.js';
import { warningsOf } from './warnings.js';

/** What differs in GET /cluster; `status`: in its own GET /patroni, null without an answer. */
type Member = Record<string, unknown> & { status?: object | null };

interface Answers {
  config?: object;
  /** b, c, d …; a leads. */
  replicas?: Member[];
  cluster?: object;
  version?: string;
}

async function serve(name: string, answers: Record<string, unknown> | null): Promise<StackNode> {
  const server = createServer(({ url = '' }, response) =>
    answers ? response.end(JSON.stringify(answers[url])) : response.destroy(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return {
    name,
    role: 'patroni',
    ref: { via: 'none', id: 'node' },
    ip: '',
    ports: new Map([['rest', { host: '127.0.0.1', port, container: port }]]),
  };
}

/** The forecast and the warnings for these answers, a line each. */
async function printed({ config, replicas = [{}], cluster, version = '4.1.4' }: Answers): Promise<string> {
  const given: Member[] = [{ role: 'leader' }, ...replicas];
  const members = given.map((member, index) => ({
    name: 'abcde'.charAt(index),
    role: 'replica',
    state: 'running',
    lag: 0,
    timeline: 3,
    ...member,
  }));
  const shared = {
    '/cluster': { members, ...cluster },
    '/config': { postgresql: { use_pg_rewind: 'true' }, failsafe_mode: true, ...config },
  };
  const own = { state: 'running', role: 'replica', patroni: { version, scope: 'demo' } };
  const nodes = await Promise.all(
    members.map(({ name, status }) =>
      serve(name, status === null ? null : { ...shared, '/patroni': { ...own, ...status } }),
    ),
  );
  const state = await lookAt(
    nodes,
    new Map(nodes.map(({ name }) => [name, { canRewind: true, offset: { offset: 0, unc: 1 } }])),
  );
  const route = { name: 'app', router: UNKNOWN_ROUTER, write: 'proxy:1', read: 'proxy:1' };
  const inForce = { kind: 'config' as const, id: 1, t: 0, unc: 0, src: 'test', patroni: state.patroni, route };
  const forecast = describeForecast(state, { config: inForce, dcs: recordedDcs(), writePacingMs: 100 });
  return [forecast, ...warningsOf(state, []).map(({ text }) => text)].join('\n');
}

const QUORUM = { synchronous_mode: 'quorum' };
const STRICT = { synchronous_mode: true, synchronous_mode_strict: true };
const VOTER = { role: 'quorum_standby' };
const SYNC = { role: 'sync_standby' };
const CUT = { status: { dcs_last_seen: 1 } };

it.each<Answers>([
  { config: { ttl: '30', synchronous_node_count: '1' } },
  ...[0, null, 'false', 'False', 'no'].map((mode) => ({ config: { synchronous_mode: mode } })),
  { config: { synchronous_mode: 'on', synchronous_mode_strict: 'false' }, replicas: [SYNC] },
  { config: { standby_cluster: { create_replica_methods: ['basebackup'] } } },
  { replicas: [{ timeline: 2 }] },
])('forecasts a usual failover, and warns of nothing: %j', async (answers) => {
  expect(await printed(answers)).toBe(
    'if a died now: 19 – 44 s without writes, up to 30 s of it ttl; eligible: b (no lag)',
  );
});

it('forecasts a longer failover with quorum commit', async () => {
  expect(await printed({ config: QUORUM, replicas: [VOTER] })).toBe(
    'if a died now: 19 – 59 s without writes, up to 30 s of it ttl; eligible: b (no lag)',
  );
});

it('ignores failover_priority on Patroni 3.0.2, and warns only of the bugs of that release', async () => {
  const text = await printed({ replicas: [{ tags: { failover_priority: 0 } }], version: '3.0.2' });
  expect(text.split('\n').filter((line) => !line.startsWith('Patroni 3.0.2 has a known bug'))).toEqual([
    'if a died now: 19 – 44 s without writes, up to 30 s of it ttl; eligible: b (no lag)',
  ]);
  expect(text).toContain('patroni#2693, fixed in 3.0.3');
});

it.each<[string, Answers]>([
  ['b (no quorum: 0 of 1', { config: QUORUM, replicas: [VOTER, { ...VOTER, status: null }] }],
  ['b (no quorum: 0 of 1', { config: QUORUM, replicas: [VOTER, { ...VOTER, tags: { nofailover: true } }] }],
  ['b (no quorum: 1 of 2', { config: QUORUM, replicas: [VOTER, VOTER, { ...VOTER, state: 'stopped' }] }],
  ['b (no quorum: 0 of 1', { config: QUORUM }],
  ['b (its watchdog', { replicas: [{ status: { watchdog_failed: true } }] }],
  ['b (starting)', { replicas: [{ status: { state: 'starting' } }] }],
  ['on timeline 2, not 3', { config: { check_timeline: 'on' }, replicas: [{ timeline: 2 }] }],
  ['timeline is unknown', { config: { check_timeline: true }, replicas: [{ timeline: null }] }],
  ['the text "false" counts as set', { replicas: [{ tags: { nofailover: 'false' } }] }],
  ['b has not read the DCS', { replicas: [CUT] }],
  ['yields to the failover_priority of c', { replicas: [{}, { ...CUT, tags: { failover_priority: 2 } }] }],
  ['cannot read maximum_lag_on_failover', { config: { maximum_lag_on_failover: '1MB' }, replicas: [{ lag: 5e9 }] }],
  ['Patroni is paused', { config: { pause: 'true' } }],
  ['Patroni is paused', { cluster: { pause: true } }],
])('forecasts no failover: %s', async (why, answers) => {
  const text = await printed(answers);
  expect(text).toMatch(/^if a died now: no failover/);
  expect(text).toContain(why);
});

it.each<[RegExp, Answers]>([
  [/eligible: b \(no lag\), not c/, { config: QUORUM, replicas: [VOTER, { ...VOTER, lag: 5e9 }] }],
  [
    /eligible: b \(no lag\), not c/,
    { config: { ...QUORUM, synchronous_node_count: 2 }, replicas: [VOTER, { ...VOTER, status: null }] },
  ],
  [/eligible: b.*\n.*quorum as off/, { config: QUORUM, version: '3.0.2' }],
  [/eligible: c \(no lag\), b/, { replicas: [{}, { tags: { failover_priority: '2' } }] }],
  [
    /eligible: c \(lag 4.7 GB\), not b/,
    { cluster: { scheduled_switchover: { to: 'c' } }, replicas: [{}, { lag: 5e9 }] },
  ],
  [/19 – 59 s.*$/, { config: STRICT, replicas: [SYNC, { tags: { replicatefrom: 'b' } }] }],
  [/19 – 59 s.*\n.*only c \(nosync\)/, { config: STRICT, replicas: [SYNC, { tags: { nosync: true } }] }],
  [/no writes until/, { config: STRICT, replicas: [SYNC, { tags: { nosync: true } }], version: '4.2.0' }],
  [/no writes until/, { config: STRICT, replicas: [SYNC, { tags: { nostream: true } }] }],
  [/no writes until/, { config: STRICT, replicas: [SYNC, { status: null }] }],
  [
    /no upper bound: .*paused, 50.0 GB to replay.*\nb has 50.0 GB/,
    { replicas: [{ status: { xlog: { received_location: 51 * 2 ** 30, replayed_location: 2 ** 30, paused: true } } }] },
  ],
  [/no upper bound if c wins/, { replicas: [{}, { replay_lag: 5e9 }] }],
  [/19 – 44 s.*$/, { replicas: [{}, { replay_lag: 5e9, tags: { nofailover: true } }] }],
  [/more than ttl 20 s: Patroni runs with ttl 20 s, loop_wait 1 s, retry_timeout 9 s/, { config: { ttl: 20 } }],
  [/below its minimum: Patroni runs with ttl 20 s/, { config: { ttl: 10, loop_wait: 2, retry_timeout: 3 } }],
  [
    /^a standby cluster.*$/,
    { config: { ...STRICT, check_timeline: true, standby_cluster: { port: 5432 } }, replicas: [{ timeline: 2 }] },
  ],
  [/19 – 64 s/, { config: { primary_race_backoff: 60 }, version: '5.0.0' }],
  [/19 – 44 s.*\n.*does not know primary_race_backoff/, { config: { primary_race_backoff: 60 }, version: '4.1.4' }],
])('says %s', async (sign, answers) => {
  expect(await printed(answers)).toMatch(sign);
});
