import { describe, expect, it } from 'vitest';
import type { EffectiveConfig } from '../../../history/events.js';
import type { FailureMode } from '../../../history/failure-mode.js';
import { CONFIG } from '../../../verdict/judge/testing/example-stack.js';
import { predictRoutingMs } from '../../../verdict/model/predictions.js';
import { loadTopology } from '../../topology/topology.js';
import { HAPROXY_MODEL } from '../haproxy/model.js';
import { KEEPALIVED_MODEL } from '../keepalived/model.js';
import { LIBPQ_MODEL } from '../libpq/model.js';
import { routerModelOf } from '../router-models.js';
import {
  HAPROXY_PGBOUNCER_MODEL,
  KEEPALIVED_PGBOUNCER_MODEL,
  LIBPQ_PGBOUNCER_MODEL,
  PGBOUNCER_HAPROXY_MODEL,
  PGBOUNCER_HOSTS_MODEL,
} from './model.js';
import { serversSeen } from './observer.js';

const DEFAULTS = {
  host: '127.0.0.1',
  poolMode: 'session',
  serverConnectTimeoutMs: 15_000,
  serverLoginRetryMs: 15_000,
  queryWaitTimeoutMs: 120_000,
};
const config = (pgbouncer: Partial<typeof DEFAULTS> = {}): EffectiveConfig => ({
  kind: 'config',
  id: 1,
  t: 0,
  unc: 0,
  src: 'run',
  ...CONFIG,
  pgbouncer: { ...DEFAULTS, ...pgbouncer },
});

describe('the models', () => {
  it.each([
    ['HAProxy', HAPROXY_MODEL, HAPROXY_PGBOUNCER_MODEL],
    ['keepalived', KEEPALIVED_MODEL, KEEPALIVED_PGBOUNCER_MODEL],
    ['a list of hosts', LIBPQ_MODEL, LIBPQ_PGBOUNCER_MODEL],
  ])('behind %s: a client waits for the next attempt at a PostgreSQL that was down', (_what, plain, pooled) => {
    const addedMs = (mode: FailureMode, settings = {}) =>
      pooled.attemptMs(config(settings), mode) - (plain.attemptMs?.(config(settings), mode) ?? 0);
    expect(addedMs('crash-in-place')).toBe(15_000);
    expect(addedMs('crash-in-place', { serverLoginRetryMs: 1000 })).toBe(1000);
    // The PgBouncer of the new leader has only failed to connect if it has the old one among its hosts.
    expect(addedMs('gone')).toBe(0);
    expect(addedMs('switchover', { host: 'patroni1,patroni2' })).toBe(15_000);
    expect(pooled.polling?.(config())).toEqual(plain.polling?.(config()));
  });

  it('know of the PgBouncer in the topology reference', async () => {
    const { routes } = await loadTopology('reference');
    const route = { name: 'vip', router: routes['vip']?.router ?? '', write: '', read: '' };
    expect(routerModelOf({ route }).attemptMs?.(config(), 'crash-in-place')).toBe(15_000);
  });

  it("before HAProxy: HAProxy's routing comes first, then that pause", () => {
    const route = { name: 'pooler', router: 'pgbouncer-haproxy', write: '', read: '' };
    expect(predictRoutingMs({ ...config(), route })).toBe(predictRoutingMs(config()) + 15_000);
    expect(PGBOUNCER_HAPROXY_MODEL.hasView).toBe(false);
  });

  it('with a list of hosts: every other host may be tried before the leader, and none is refused', () => {
    const hosts = config({ host: 'a,b,c', serverConnectTimeoutMs: 2000, serverLoginRetryMs: 1000 });
    // server_login_retry counts from the start of an attempt, so it is over when that times out.
    expect(PGBOUNCER_HOSTS_MODEL.attemptMs?.(hosts, 'gone')).toBe(2 * 2000);
    expect(PGBOUNCER_HOSTS_MODEL.writePolicy(hosts)).toEqual({
      text: 'host=a,b,c',
      leaderOnly: false,
      replicasOnly: false,
    });
    expect(PGBOUNCER_HOSTS_MODEL.untilGivenUp(hosts, 'silent').maxMs).toBe(Number.POSITIVE_INFINITY);
  });
});

describe('SHOW SERVERS', () => {
  const row = (database: string, addr: string, state = 'active', close_needed = 0) => ({
    database,
    addr,
    state,
    close_needed,
  });

  it('is a line for each host and database, without connections that are not logged in', () => {
    const nodes = [
      { ip: '10.0.0.1', name: 'patroni1' },
      { ip: '10.0.0.2', name: 'patroni2' },
    ];
    const rows = [
      row('app', '10.0.0.1'),
      row('app', '10.0.0.1', 'idle'),
      row('app', '10.0.0.2', 'login'),
      row('app', '10.0.0.2', 'new'),
      row('app_read', '10.0.0.2', 'active', 1),
      row('app', '10.0.0.9'),
    ];
    expect(serversSeen(rows, nodes)).toEqual([
      { backend: 'postgres_rw', server: 'patroni1', detail: 'active + idle' },
      { backend: 'postgres_ro', server: 'patroni2', detail: 'active, to be closed' },
      { backend: 'postgres_rw', server: '10.0.0.9', detail: 'active' },
    ]);
  });
});
