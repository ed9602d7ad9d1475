import type { TestCluster } from 'patroni-chaos';
import { clusterFixture } from 'patroni-chaos/vitest';
import { expect, onTestFinished, test as base } from 'vitest';
import { listOrders, openPool, placeOrder, SCHEMA } from './orders.js';

// Each test gets a cluster of its own. After the test, the fixture fails it on every verdict but `pass`.
const test = base.extend<{ cluster: TestCluster }>({
  cluster: clusterFixture({ name: 'orders', stack: 'stack.yaml', expect: { leader: 'changes', lostWrites: 0 } }),
});

test('orders survive a failover, and only a blind retry doubles one', { timeout: 600_000 }, async ({ cluster }) => {
  const primary = openPool(cluster.connectionString);
  const replica = openPool(cluster.readOnlyConnectionString);
  onTestFinished(() => primary.end());
  onTestFinished(() => replica.end());
  await Promise.all([primary.query(SCHEMA), primary.query('SELECT')]); // Opens two sessions.

  // Two orders commit, but the leader's answers are dropped.
  await cluster.inject({ fault: 'partition', target: 'leader', from: 'haproxy', direction: 'out', ports: [5432] });
  const orders = Promise.all([placeOrder(primary, 'book'), placeOrder(primary, 'lamp', 'request-1')]);
  await expect.poll(() => listOrders(replica), { timeout: 30_000 }).toEqual(['book', 'lamp']);

  // The leader dies, and the application retries both orders on the new one.
  await cluster.inject({ fault: 'kill', target: 'leader' });
  await cluster.waitForFailover();
  await orders;
  expect(await listOrders(primary)).toEqual(['book', 'book', 'lamp']);
  await cluster.heal();
});
