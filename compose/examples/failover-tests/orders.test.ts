import { setTimeout } from 'node:timers/promises';
import type { ClusterOptions, TestCluster } from 'patroni-chaos';
import { clusterFixture } from 'patroni-chaos/vitest';
import type { Pool } from 'pg';
import { describe, expect, onTestFinished, test as base } from 'vitest';
import { listOrders, openPool, placeOrder, SCHEMA } from './orders.js';

/** Each test gets a cluster of its own. The fixture also fails a test whose fault took no effect. */
function withCluster(options: ClusterOptions) {
  return base.extend<{ cluster: TestCluster }>({ cluster: clusterFixture(options) });
}

async function startApplication(cluster: TestCluster): Promise<Pool> {
  const pool = openPool(cluster.connectionString);
  // Not awaited: a pool that hangs would never end.
  onTestFinished(() => void pool.end());
  await pool.query(SCHEMA);
  return pool;
}

function awaitOrder(order: Promise<void>, timeoutMs: number): Promise<string> {
  return Promise.race([order.then(() => 'placed'), setTimeout(timeoutMs, 'still waiting', { ref: false })]);
}

describe('a commit loses its answer', { timeout: 600_000 }, () => {
  const test = withCluster({ name: 'retry', stack: 'stack.yaml' });

  test('the retry does not double the order', async ({ cluster }) => {
    const pool = await startApplication(cluster);
    await cluster.inject({ fault: 'commit-answer-lost', target: 'leader' });
    await placeOrder(pool, 'book');
    expect(await listOrders(pool)).toEqual(['book']);
  });
});

// Like a virtual IP or a DNS name, this proxy does not close the sessions of a former leader.
const KEEPS_SESSIONS = { haproxyOnMarkedDown: '' } as const;

describe('the leader goes silent', { timeout: 600_000 }, () => {
  const test = withCluster({
    name: 'dead-leader',
    stack: { replication: 'sync', settings: KEEPS_SESSIONS },
    expect: { leader: 'changes', readsOnPrimary: '>= 0' },
  });

  test('the pool does not hang', async ({ cluster }) => {
    const pool = await startApplication(cluster);
    await cluster.inject({ fault: 'partition', target: 'leader' });
    const order = placeOrder(pool, 'book');
    await cluster.waitForFailover();
    expect(await awaitOrder(order, 20_000)).toBe('placed');
    expect(await listOrders(pool)).toEqual(['book']);
  });
});

describe('the leader is demoted', { timeout: 600_000 }, () => {
  // With these checks, the proxy leads to the old leader for 15 to 20 s more.
  const slowChecks = { haproxyInter: '5s', haproxyFastinter: '5s', haproxyFall: 4, haproxyRwRise: 4 };
  const test = withCluster({
    name: 'demoted-leader',
    stack: { replication: 'sync', settings: { ...KEEPS_SESSIONS, ...slowChecks } },
    expect: { leader: 'changes', misroutes: '>= 0', readsOnPrimary: '>= 0' },
  });

  test('the pool does not stay on it', async ({ cluster }) => {
    const pool = await startApplication(cluster);
    await cluster.inject({ fault: 'operation', operation: 'switchover', target: 'leader' });
    const order = placeOrder(pool, 'book');
    await cluster.waitForFailover();
    expect(await awaitOrder(order, 20_000)).toBe('placed');
    expect(await listOrders(pool)).toEqual(['book']);
  });
});
