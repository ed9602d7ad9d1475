import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { clockFrom, newClockOrigin } from '../../core/clock.js';
import type { Seen } from '../../core/wait.js';
import type { NewEvent } from '../../history/events.js';
import type { Cluster, NodeRole, StackNode } from '../../cluster/components/cluster.js';
import type { SessionTarget } from '../../scenario/workload/session.js';
import {
  BOUND,
  dataRow,
  message,
  PARSED,
  READY,
  scriptedServer,
} from '../../scenario/workload/testing/scripted-server.js';
import { awaitCaughtUp, awaitCondition, recovery, type ConditionContext } from './conditions.js';
import type { Targets } from '../load/targets.js';
import type { RunningLoad } from '../load/write-proof.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

/** What the members and HAProxy answer. */
interface Answers {
  /** GET /patroni of patroni1, patroni2 and patroni3; null: no answer. */
  members: (object | null)[];
  /** The members' roles in the DCS, in the same order. */
  roles: string[];
  synchronousMode: boolean;
  /** The servers that HAProxy sends writes and reads to. */
  writes: string;
  reads: string;
}

const LEADER = { role: 'primary', state: 'running', timeline: 2, xlog: { location: 1000 } };
const REPLICA = {
  role: 'replica',
  state: 'running',
  replication_state: 'streaming',
  timeline: 2,
  xlog: { received_location: 1000 },
};
const BEHIND = { ...REPLICA, xlog: { received_location: 900 } };
const WHOLE: Answers = {
  members: [LEADER, REPLICA, REPLICA],
  roles: ['leader', 'replica', 'replica'],
  synchronousMode: false,
  writes: 'patroni1',
  reads: 'patroni2',
};
const MEMBERS = 'patroni1 primary/running/2, patroni2 replica/streaming/2, patroni3 replica/streaming/2';

/** A cluster that is whole but for `changes`. A test may change its answers later. */
async function clusterWith(changes: Partial<Answers> = {}): Promise<{ cluster: Cluster; answers: Answers }> {
  const answers = { ...WHOLE, ...changes };
  const names = ['patroni1', 'patroni2', 'patroni3', 'haproxy'];
  const nodes = await Promise.all(names.map((name, at) => nodeNamed(name, (path) => answerOf(answers, at, path))));
  const haproxy = { router: 'haproxy', service: 'haproxy', write: { port: 'readWrite' }, read: { port: 'readOnly' } };
  return { cluster: { nodes, topology: { routes: { haproxy } } } as unknown as Cluster, answers };
}

async function nodeNamed(name: string, answer: (path: string) => string | null): Promise<StackNode> {
  const server = createServer(({ url = '', socket }, response) => {
    const text = answer(url);
    if (text === null) socket.destroy();
    else response.end(text);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const names = ['rest', 'stats', 'readWrite', 'readOnly'];
  const ports = new Map(names.map((port, container) => [port, { ...endpoint, container }] as const));
  return { name, role: name.replace(/\d+$/, '') as NodeRole, ref: { via: 'docker', id: name }, ip: '', ports };
}

function answerOf(answers: Answers, index: number, path: string): string | null {
  if (path === '/;csv') {
    const server = (backend: string, name: string) => `${backend},${name},UP,L7OK,200,2`;
    const rows = [server('postgres_rw', answers.writes), server('postgres_ro', answers.reads)];
    return ['# pxname,svname,status,check_status,check_code,type', ...rows].join('\n');
  }
  if (path === '/config') return JSON.stringify({ synchronous_mode: answers.synchronousMode });
  if (path === '/cluster') {
    const members = answers.roles.map((role, at) => ({ name: `patroni${at + 1}`, role, state: 'running' }));
    return JSON.stringify({ members });
  }
  const status = answers.members[index];
  return status ? JSON.stringify({ ...status, patroni: { version: '4.0.7', scope: 'demo' } }) : null;
}

/** What a wait needs of its run, and the events that it records. */
function recording(signal = new AbortController().signal): { context: ConditionContext; events: NewEvent[] } {
  const events: NewEvent[] = [];
  const record = (event: NewEvent) => void events.push(event);
  return { context: { clock: clockFrom(newClockOrigin()), record, signal }, events };
}

afterEach(() => void vi.unstubAllEnvs());

describe('a cluster', () => {
  it('has recovered with one leader, replicas that have its WAL, and a proxy that leads to it', async () => {
    const { cluster } = await clusterWith();
    expect(await recovery(cluster)()).toEqual({ done: true, value: MEMBERS });
  });

  it.each<[string, Partial<Answers>, string]>([
    [
      'two members lead',
      { members: [LEADER, LEADER, REPLICA] },
      'patroni1 primary/running/2, patroni2 primary/running/2, patroni3 replica/streaming/2',
    ],
    [
      'a replica follows an earlier timeline',
      { members: [LEADER, REPLICA, { ...REPLICA, timeline: 1 }] },
      'patroni1 primary/running/2, patroni2 replica/streaming/2, patroni3 replica/streaming/1',
    ],
    [
      'a member does not answer',
      { members: [LEADER, REPLICA, null] },
      'patroni1 primary/running/2, patroni2 replica/streaming/2, patroni3 silent',
    ],
    [
      'synchronous mode has no synchronous standby',
      { synchronousMode: true },
      `${MEMBERS}, 1 synchronous standby to be named`,
    ],
    [
      'the proxy sends writes elsewhere',
      { writes: 'patroni3' },
      'haproxy sends writes to: patroni3, reads to: patroni2',
    ],
  ])('has not while %s', async (_why, changes, saw) => {
    const { cluster } = await clusterWith(changes);
    expect(await recovery(cluster)()).toMatchObject({ done: false, saw });
  });

  it('has recovered in synchronous mode with a synchronous standby', async () => {
    const { cluster } = await clusterWith({ synchronousMode: true, roles: ['leader', 'sync_standby', 'replica'] });
    expect(await recovery(cluster)()).toEqual({ done: true, value: MEMBERS });
  });

  it('has not while a replica lacks WAL that the leader had at the first look; later WAL does not count', async () => {
    const { cluster, answers } = await clusterWith({ members: [LEADER, REPLICA, BEHIND] });
    const check = recovery(cluster);
    expect(await check()).toEqual({ done: false, saw: `${MEMBERS} (behind)`, astray: ['patroni3'] });
    answers.members = [{ ...LEADER, xlog: { location: 5000 } }, REPLICA, REPLICA];
    expect(await check()).toEqual({ done: true, value: MEMBERS });
  });

  it('has recovered during a run when its leader has the leader key and has acknowledged a write since', async () => {
    const { cluster } = await clusterWith();
    const view: RunningLoad['view'] = { leader: 'patroni2', lastWrite: null };
    const check = recovery(cluster, { view, clock: { now: () => 1000 } });
    expect(await check()).toEqual({ done: false, saw: `${MEMBERS}, the leader key: patroni2` });
    view.leader = null;
    expect(await check()).toEqual({ done: false, saw: `${MEMBERS}, the leader key: no node` });
    view.leader = 'patroni1';
    const saw = `${MEMBERS}; no write acknowledged by patroni1: there was none`;
    expect(await check()).toEqual({ done: false, saw });
    view.lastWrite = { t: 1001, node: 'patroni1', timeline: 2 };
    expect(await check()).toEqual({ done: true, value: `${MEMBERS}; patroni1 acknowledges writes` });
  });
});

describe('a wait for a condition', () => {
  it('records at the deadline what was last seen', async () => {
    simulateTime();
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.001');
    const { cluster } = await clusterWith({ members: [LEADER, REPLICA, BEHIND] });
    const { context, events } = recording();
    expect(await awaitCondition('recovered', 'recovered', recovery(cluster), context)).toBe(false);
    const saw = `${MEMBERS} (behind)`;
    expect(events).toMatchObject([{ kind: 'waited', what: 'recovered', reached: false, saw }]);
  });

  it("gives up at the scenario's own deadline", async () => {
    const context = { ...recording().context, timeouts: { failover: 20 } };
    expect(await awaitCondition('failover', 'failover', () => ({ done: false, saw: 'none' }), context)).toBe(false);
  });

  it('records nothing if the run is interrupted', async () => {
    const { context, events } = recording(AbortSignal.abort(new Error('interrupted')));
    const pending = () => ({ done: false as const, saw: 'nothing' });
    await expect(awaitCondition('recovered', 'recovered', pending, context)).rejects.toThrow('interrupted');
    expect(events).toEqual([]);
  });
});

/** The OID of PostgreSQL's type float8. */
const FLOAT8 = 701;

/** The PostgreSQL of a member that is at these positions of the WAL, one after the other, and stays at the last. */
function memberAt(...positions: number[]): Promise<SessionTarget> {
  const facts = Buffer.alloc(18);
  facts.writeInt32BE(FLOAT8, 6);
  const columns = message('T', Buffer.from([0, 1]), 'lsn\0', facts);
  return scriptedServer((_received, socket) => {
    const position = positions.length > 1 ? positions.shift() : positions[0];
    const row = dataRow(String(position));
    socket.write(Buffer.concat([PARSED, BOUND, columns, row, message('C', 'SELECT 1\0'), READY]));
  });
}

/** A subscriber that has the WAL up to this position. */
function subscriberAt(position: number): Targets['consumers'][number] {
  const text = `subscriber at ${position}`;
  const has = (wal: number) => {
    const seen: Seen<string> = position >= wal ? { done: true, value: text } : { done: false, saw: text };
    return Promise.resolve(seen);
  };
  return { node: 'subscriber', session: {} as SessionTarget, has, empty: () => Promise.resolve() };
}

describe('a cluster without load', () => {
  it('has caught up when replicas and consumers have all that the leader has written', async () => {
    const direct = { patroni1: await memberAt(1000), patroni2: await memberAt(900, 1000) };
    const { context, events } = recording();
    expect(await awaitCaughtUp({ direct, consumers: [subscriberAt(1000)] }, context)).toBe(true);
    expect(events).toMatchObject([
      { what: 'caught-up', reached: true, saw: 'patroni1 at 3e8, patroni2 at 3e8' },
      { what: 'consumer-caught-up', reached: true, saw: 'subscriber at 1000' },
    ]);
  });

  it('does not take a consumer for caught up when no member says how much was written', async () => {
    simulateTime();
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
    const direct = { patroni1: await scriptedServer((_received, socket) => socket.destroy()) };
    const { context, events } = recording();
    await awaitCaughtUp({ direct, consumers: [subscriberAt(900)] }, context);
    expect(events.at(-1)).toMatchObject({ what: 'consumer-caught-up', reached: false });
  });

  it('has not if its members answer without a position', async () => {
    simulateTime();
    const withoutRow = Buffer.concat([PARSED, BOUND, message('C', 'SELECT 0\0'), READY]);
    const direct = { patroni1: await scriptedServer((_received, socket) => socket.write(withoutRow)) };
    const { context, events } = recording();
    expect(await awaitCaughtUp({ direct, consumers: [] }, { ...context, timeouts: { caughtUp: 100 } })).toBe(false);
    expect(events).toMatchObject([{ saw: 'patroni1 gives no WAL position' }]);
  });

  it('has not while a consumer is behind', async () => {
    simulateTime();
    // The member has to answer within its shortened limit.
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.05');
    const direct = { patroni1: await memberAt(1000) };
    const { context, events } = recording();
    expect(await awaitCaughtUp({ direct, consumers: [subscriberAt(900)] }, context)).toBe(false);
    const saw = 'subscriber at 900';
    expect(events).toMatchObject([
      { what: 'caught-up', reached: true },
      { what: 'consumer-caught-up', reached: false, saw },
    ]);
  });
});
