import { expect, it } from 'vitest';
import { Duration } from '../../core/duration.js';
import { scenario } from '../../verdict/judge/testing/cases.js';
import { history } from '../../verdict/judge/testing/history.js';
import { listClientPorts } from './client-ports.js';
import { applyTimeouts, chooseTimeouts } from './own-timeouts.js';

const endsAt = (...ports: number[]) => {
  const end = { hosts: ports.map((port) => ({ host: '127.0.0.1', port })), statementTimeoutMs: 47_000 };
  return { readWrite: end, readOnly: end, routes: [], direct: {} };
};

type Options = { load?: object; userOptions?: { clientTimeoutMs?: number } };

function findTimeoutsMs(router: string, hosts: number, { load = {}, userOptions = {}, ...parts }: Options = {}) {
  const route = { name: router, router, write: '', read: '' };
  const [config] = history()
    .config({ ...parts, route })
    .events();
  const targets = endsAt(...Array(hosts).keys());
  const { readWrite, readOnly } = applyTimeouts(
    targets,
    chooseTimeouts(
      router === 'kube-service' ? { ...config, haproxy: undefined } : config,
      { load: { ...scenario().load, ...load }, userOptions },
      targets,
    ),
    userOptions.clientTimeoutMs,
  );
  return [readWrite.statementTimeoutMs, readOnly.statementTimeoutMs];
}

const SYNCHRONOUS = { patroni: { synchronousMode: true, ttlMs: 30_000, loopWaitMs: 10_000 } };

it.each([
  ['nodes', 'libpq', 3, {}, [5000, 5000]],
  ['nodes whose commits wait for a standby', 'libpq', 3, SYNCHRONOUS, [41_000, 5000]],
  ['proxies that end sessions', 'haproxy', 2, { haproxy: { onMarkedDown: 'shutdown-sessions' } }, [5000, 5000]],
  ['proxies that keep sessions', 'haproxy', 2, { haproxy: { onMarkedDown: '' } }, [47_000, 47_000]],
  ['a virtual IP on the leader', 'vip-manager', 1, {}, [5000, 5000]],
  ['a virtual IP of proxies', 'keepalived', 1, { vip: {} }, [5000, 5000]],
  [
    'a virtual IP of proxies that keep sessions',
    'keepalived',
    1,
    { vip: {}, haproxy: { onMarkedDown: '' } },
    [47_000, 47_000],
  ],
  ['a Service', 'kube-service', 1, {}, [5000, 5000]],
  [
    'nodes, with the timeout of the user',
    'libpq',
    3,
    { ...SYNCHRONOUS, userOptions: { clientTimeoutMs: 12_000 } },
    [12_000, 12_000],
  ],
  ['nodes, for a user without a timeout', 'libpq', 3, { userOptions: { clientTimeoutMs: 0 } }, [47_000, 47_000]],
  ['one proxy, whatever the user has', 'haproxy', 1, { userOptions: { clientTimeoutMs: 12_000 } }, [47_000, 47_000]],
  ['one proxy', 'haproxy', 1, {}, [47_000, 47_000]],
  [
    'nodes, with a timeout of its own',
    'libpq',
    3,
    { load: { statementTimeout: new Duration(9000, '9s') } },
    [47_000, 47_000],
  ],
])('a load that connects to %s', (_what, router, hosts, parts, timeoutsMs) => {
  expect(findTimeoutsMs(router, hosts, parts)).toEqual(timeoutsMs);
});

it('closes no port to the clients at which the direct probe arrives too', () => {
  const ports = new Map([
    ['postgres', { port: 20_001, container: 5432 }],
    ['rest', { port: 20_002, container: 8008 }],
  ]);
  const list = (probePort: number) =>
    listClientPorts({ name: 'patroni1', ports }, { ...endsAt(20_001), direct: { patroni1: { port: probePort } } });
  expect([list(40_000), list(20_001)]).toEqual([[5432], []]);
});
