import { Client } from 'pg';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Targets } from '../../run/load/targets.js';
import { ClusterView } from '../../run/observe/view.js';
import { clusterScenario } from './cluster-scenario.js';
import type { ClusterOptions } from './cluster.js';
import { connectionStringsOf } from './connection-strings.js';
import { awaitRouted, startCluster } from './start-cluster.js';

it.for([
  [{ stak: {} }, /stak/],
  [{ steps: [] }, /no steps or rounds/],
  [{ stack: 'missing.yaml' }, /missing\.yaml/],
  [{ stack: { topology: 'haprox' } }, /got haprox/],
  [{ data: 'missing.sql' }, /missing\.sql, which is not there/],
  [{ clients: 'cobol' }, /cobol/],
  [{ clients: ['cobol'] }, /cobol/],
  [{ profile: 'quick' }, /quick/],
  [{ expect: { leader: 'moves' } }, /got "moves"/],
  [{ seed: 1, expect: { leader: 'changes' } }, /interrupted by its caller/],
] as const)('checks %j before it starts anything', async ([options, message]) => {
  await expect(startCluster({ ...(options as ClusterOptions), signal: AbortSignal.abort() })).rejects.toThrow(message);
});

it('takes an expectation that accepts everything for none', async () => {
  const given = { leader: 'changes', writeOutage: 'any', misroutes: '>= 0', readsOnPrimary: '>= 1' } as const;
  expect((await clusterScenario({ expect: given })).scenario.testExpects).toEqual(['leader', 'readsOnPrimary']);
});

it('keeps its own load to a few sessions, unless the test sets one', async () => {
  expect((await clusterScenario({})).scenario.load).toMatchObject({ writesPerSecond: 20, writers: 2, readers: 1 });
  const { scenario } = await clusterScenario({ load: { writesPerSecond: 500 } });
  expect(scenario.load).toMatchObject({ writesPerSecond: 500, writers: 10, readers: 5 });
});

it('writes URLs for proxies, lists of hosts and nodes', () => {
  const node = { host: '127.0.0.1', port: 5000, user: 'app', password: 'p@/:%', database: 'shop' };
  const proxy = { ...node, hosts: [node], targetSessionAttrs: 'any' };
  const list = { ...proxy, password: 'p', hosts: [node, { host: '::1', port: 5001 }] };
  const routes = [
    {
      name: 'libpq',
      readWrite: { ...list, targetSessionAttrs: 'read-write' },
      readOnly: { ...list, isBalanced: true },
    },
  ];
  const urls = connectionStringsOf(
    {
      readWrite: proxy,
      readOnly: proxy,
      routes,
      direct: { a: node },
    } as unknown as Targets,
    '.',
  );
  const { host, port, user, password, database } = new Client(urls.connectionString);
  expect({ host, port, user, password, database }).toEqual(node);
  expect(urls.nodes).toEqual({ a: urls.connectionString });
  expect(urls).toMatchObject({ ...node, readOnly: node });
  expect(() => urls.routes['libpq']?.host).toThrow(/several hosts/);
  const login = { user: 'app', password: 'p', database: 'shop' };
  expect(JSON.parse(JSON.stringify(urls.routes['libpq']))).toEqual({
    ...login,
    readOnly: login,
    connectionString: 'postgresql://app:p@127.0.0.1:5000,[::1]:5001/shop?target_session_attrs=read-write',
    readOnlyConnectionString: 'postgresql://app:p@127.0.0.1:5000,[::1]:5001/shop?load_balance_hosts=random',
  });
});

const BASE = { id: 0, t: 0, unc: 0, src: 'runner' } as const;

function afterSwitchover() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const view = new ClusterView();
  const mark = (server: string, up: boolean, backend: 'postgres_rw' | 'postgres_ro' = 'postgres_rw') =>
    view.follow({ ...BASE, kind: 'proxy-server', proxy: 'haproxy', backend, server, up, detail: '' });
  for (const holder of ['patroni1', 'patroni2']) {
    view.follow({ ...BASE, kind: 'leader-key', op: 'put', holder });
    mark(holder, true);
  }
  const ended = vi.fn();
  void awaitRouted({ view, signal: new AbortController().signal }).then(ended);
  return { mark, ended };
}

it('waits while the port for writes has both leaders', async () => {
  const { mark, ended } = afterSwitchover();
  await vi.advanceTimersByTimeAsync(2000);
  expect(ended).not.toHaveBeenCalled();
  mark('patroni1', false);
  mark('patroni1', true, 'postgres_ro');
  await vi.advanceTimersByTimeAsync(100);
  expect(ended).toHaveBeenCalledOnce();
});

it('goes on if the proxy keeps the old leader', async () => {
  const { ended } = afterSwitchover();
  await vi.advanceTimersByTimeAsync(31_000);
  expect(ended).toHaveBeenCalledOnce();
});
