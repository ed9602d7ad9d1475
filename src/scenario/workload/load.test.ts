import { createServer, type AddressInfo, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { clockFrom, newClockOrigin } from '../../core/clock.js';
import { waitFor } from '../../core/wait.js';
import type { NewEvent, Write } from '../../history/events.js';
import { MAX_NEW_PER_SECOND, ROUTE_NEW_PER_SECOND } from '../../core/connection-bounds.js';
import type { RouteHost } from '../../core/route-endpoint.js';
import { ConnectionLimit } from './connection-limit.js';
import { writeLoad } from './load.js';
import { routeLoads } from './route-loads.js';
import { ProxyReachability } from './proxy-reachability.js';
import type { WorkloadConfig } from './protocol.js';
import { fakeServer } from './testing/fake-server.js';
import { routeTarget } from './testing/route-target.js';
import { BOUND, describedRow, message, PARSED, READY } from './testing/scripted-server.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

const REFUSAL = message('E', 'SERROR\0C25006\0Mcannot execute INSERT in a read-only transaction\0\0');
const row = (...fields: string[]) =>
  Buffer.concat([PARSED, BOUND, describedRow(...fields), message('C', 'SELECT 1\0')]);

/** The part of PostgreSQL's protocol that a writer needs. The node is in recovery until it is promoted. */
async function startNode() {
  const stop = (): void => {
    for (const socket of open) socket.destroy();
    server.close();
  };
  const node = {
    inRecovery: true,
    hangs: false,
    identities: 0,
    insertsOn: [] as number[],
    config: {} as WorkloadConfig,
    stop,
  };
  let sessions = 0;
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    const session = (sessions += 1);
    open.add(socket);
    let started = false;
    socket.on('error', () => undefined);
    socket.on('close', () => open.delete(socket));
    socket.on('data', (data: Buffer) => {
      if (!started) {
        started = true;
        const standby = message('S', `in_hot_standby\0${node.inRecovery ? 'on' : 'off'}\0`);
        const writable = message('S', 'default_transaction_read_only\0off\0');
        socket.write(Buffer.concat([message('R', Buffer.alloc(4)), standby, writable, READY]));
        return;
      }
      // All messages of one execution come in one chunk. The statement name in it identifies the execution.
      if (data.includes('identity\0')) {
        node.identities += 1;
        socket.write(Buffer.concat([row('patroni2', 't'), READY]));
      } else if (!node.hangs) {
        node.insertsOn.push(session);
        socket.write(Buffer.concat([node.inRecovery ? REFUSAL : row('patroni2', 'f', '2', '0/1'), READY]));
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(stop);
  const target = routeTarget([{ host: '127.0.0.1', port: (server.address() as AddressInfo).port }]);
  node.config = {
    clock: newClockOrigin(),
    readWrite: target,
    readOnly: target,
    direct: {},
    writesPerSecond: 100,
    readsPerSecond: 0,
    writers: 4,
    readers: 0,
  };
  return node;
}

/** What a load needs, and the writes that it records. */
function recording(config: WorkloadConfig) {
  const writes: Write[] = [];
  const clock = clockFrom(config.clock);
  const record = (event: NewEvent) => {
    if (event.kind === 'write') writes.push({ ...event, id: writes.length });
  };
  return { writes, clock, record, limit: new ConnectionLimit(clock), reachability: new ProxyReachability() };
}

/** Independent of the current speed of the machine. */
const until = (what: string, isSo: () => boolean) =>
  waitFor(() => Promise.resolve(isSo() ? { done: true, value: null } : { done: false, saw: 'not yet' }), {
    what,
    timeoutMs: 10_000,
    intervalMs: 10,
  });

describe('the writers, where nothing but a hot standby answers', () => {
  it('ask one session again until it takes writes, and open few new ones; each refusal names its node', async () => {
    simulateTime();
    const node = await startNode();
    const { writes, ...context } = recording(node.config);
    const { limit } = context;
    const load = writeLoad(node.config, context);
    const acknowledged = () => writes.filter(({ outcome }) => outcome === 'ok');
    load.start();
    await until('refusals on new sessions and on a used one', () => {
      const count = (isNew: boolean) => writes.filter(({ nth }) => (nth === 1) === isNew).length;
      return count(true) >= 20 && count(false) >= 20;
    });
    expect(writes.every(({ outcome, code }) => outcome === 'rejected' && code === '25006')).toBe(true);
    expect(writes.every(({ node: by, inRecovery }) => by === 'patroni2' && inRecovery === true)).toBe(true);
    expect(limit.takeCounts().newPerSecond).toBeLessThanOrEqual(MAX_NEW_PER_SECOND);

    node.inRecovery = false;
    await until('acknowledged writes', () => acknowledged().length > 10);
    await load.drain();
    expect(acknowledged()[0]).toMatchObject({ node: 'patroni2', timeline: 2 });
    expect(writes.findLast(({ outcome }) => outcome === 'rejected')?.t).toBeLessThan(acknowledged()[5]?.t ?? 0);
  });
});

describe('the writers of an extra route', () => {
  it('have numbers of their own, name their route, and take only a part of the new sessions', async () => {
    simulateTime();
    const node = await startNode();
    const { writes, ...context } = recording(node.config);
    const { limit } = context;
    const config = {
      ...node.config,
      routes: [{ name: 'second', readWrite: node.config.readWrite, readOnly: node.config.readOnly }],
    };
    const [load] = routeLoads(config, context);
    load?.start();
    await until('refusals', () => writes.length >= 20);
    node.inRecovery = false;
    await until('acknowledged writes', () => writes.filter(({ outcome }) => outcome === 'ok').length > 3);
    await load?.drain();
    expect(writes.every(({ route, writer }) => route === 'second' && writer >= 1000)).toBe(true);
    expect(limit.takeCounts().newPerSecond).toBeLessThanOrEqual(ROUTE_NEW_PER_SECOND);
  });
});

describe('the writers with a list of hosts', () => {
  /** Starts a load on a list whose second host is a standby. */
  async function listAfter(first: RouteHost) {
    const node = await startNode();
    const hosts = [first, ...node.config.readWrite.hosts];
    const readWrite = {
      ...node.config.readWrite,
      hosts,
      targetSessionAttrs: 'read-write',
      connectTimeoutMs: 300,
    } as const;
    const { writes, ...context } = recording(node.config);
    const load = writeLoad({ ...node.config, readWrite }, context);
    load.start();
    return { node, load, writes, context, acknowledged: () => writes.filter(({ outcome }) => outcome === 'ok') };
  }

  it('get past a silent first host after its time-out, as libpq does', async () => {
    simulateTime();
    const { node, load, writes, context, acknowledged } = await listAfter(await fakeServer('silent'));
    await until('answers of the standby', () => writes.length >= 5);
    node.inRecovery = false;
    await until('acknowledged writes', () => acknowledged().length > 10);
    const [first] = acknowledged();
    expect((first?.askedMs ?? 0) - (first?.startMs ?? 0)).toBeGreaterThan(290);
    expect(context.limit.takeCounts().newPerSecond).toBeLessThanOrEqual(MAX_NEW_PER_SECOND);
    await load.drain();
  });

  it('stay down while the first host lets them in and its commits hang, although the second takes writes', async () => {
    simulateTime();
    const old = Object.assign(await startNode(), { inRecovery: false, hangs: true });
    const { node, load, acknowledged } = await listAfter(old.config.readWrite.hosts[0] as RouteHost);
    node.inRecovery = false;
    await until('a probe that asks where the list leads now', () => old.identities >= 1);
    expect([acknowledged(), node.insertsOn]).toEqual([[], []]);
    old.stop();
    await until('acknowledged writes', () => acknowledged().length > 0);
    await load.drain();
  });
});
