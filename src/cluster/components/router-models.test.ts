import { expect, it } from 'vitest';
import { poolModesIn, PROXY_MODELS, PROXY_NAMES, watchesProxy } from './router-models.js';

it.each(PROXY_NAMES)('%s runs on the nodes of that role', (name) => {
  expect(PROXY_MODELS[name].roles).toContain(name);
});

it('tells the observers of proxies from others', () => {
  const observers = ['etcd-watch', 'haproxy-stats', 'pgbouncer-stats', 'probe'];
  expect(observers.filter(watchesProxy)).toEqual(['haproxy-stats', 'pgbouncer-stats']);
});

it('knows the pool mode of a run that has a pooler', () => {
  const times = { serverConnectTimeoutMs: 2000, serverLoginRetryMs: 1000, queryWaitTimeoutMs: 120_000 };
  expect(poolModesIn({ pgbouncer: { host: '127.0.0.1', poolMode: 'transaction', ...times } })).toEqual(['transaction']);
  expect(poolModesIn({})).toEqual([]);
  expect(poolModesIn(null)).toEqual([]);
});
