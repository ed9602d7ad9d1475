import { expect, it } from 'vitest';
import { upgradeHistory, upgradeTarget, type StoredEvent } from './upgrade.js';

const upgrade = (event: object) => upgradeHistory([{ id: 1, t: 0, ...event } as StoredEvent])[0];

it.each([
  ['all-etcd', 'all-dcs'],
  ['etcd-leader, leader, etcd-follower', 'dcs-leader, leader, dcs-follower'],
  ['step etcd-leader', 'step etcd-leader'],
  ['my-etcd-leader', 'my-etcd-leader'],
  ['etcd-leader2', 'etcd-leader2'],
])('the target %s is %s today', (stored, today) => {
  expect(upgradeTarget(stored)).toBe(today);
  expect(upgrade({ kind: 'fault', target: stored })).toMatchObject({ target: today });
});

it("gives a history without a route that of HAProxy, and keeps any other's", () => {
  expect(upgrade({ kind: 'config' })).toMatchObject({ route: { router: 'haproxy', write: '5000' } });
  expect(upgrade({ kind: 'config', route: { router: 'libpq' } })).toMatchObject({ route: { router: 'libpq' } });
  expect(upgrade({ kind: 'proxy-server', backend: 'postgres_ro' })).toMatchObject({ port: '5001' });
  expect(upgrade({ kind: 'proxy-server', backend: 'postgres_ro', port: '6432' })).toMatchObject({ port: '6432' });
});

it('knows that a stack was up if it was reused or started ahead, and calls only the first reused', () => {
  const start = { id: 1, t: 0, kind: 'run-start' };
  expect(upgrade({ ...start, aheadMs: 9000 })).toEqual({ ...start, wasUp: true });
  expect(upgrade({ ...start, isReused: true })).toEqual({ ...start, isReused: true, wasUp: true });
  expect(upgrade(start)).toEqual(start);
});
