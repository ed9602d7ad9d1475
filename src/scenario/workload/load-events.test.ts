import { describe, expect, it, onTestFinished } from 'vitest';
import { clockFrom, newClockOrigin } from '../../core/clock.js';
import { simulateTime } from '../../core/testing/simulate-time.js';
import { sleep, waitFor } from '../../core/wait.js';
import { ConnectionLimit } from './connection-limit.js';
import { readLoad, writeLoad } from './load.js';
import { ProxyReachability } from './proxy-reachability.js';
import { routeLoads } from './route-loads.js';
import { FakeNode, type Recorded, type Row } from './testing/fake-node.js';
import { routeTarget } from './testing/route-target.js';

const A_NUMBER = expect.any(Number) as number;
const A_TEXT = expect.any(String) as string;
const TIMEOUT_MS = 3000;
const REPLICA = { node: 'patroni2', in_recovery: true };

const until = (isSo: () => unknown) =>
  waitFor(() => (isSo() ? { done: true, value: null } : { done: false, saw: 'not yet' }), {
    what: isSo.toString(),
    timeoutMs: 60_000,
    intervalMs: 20,
  });

/** Two writers or readers, numbered from 40. Their ports lead to different nodes, and `node` is their own. */
async function prepare(kind: 'write' | 'read', columns: Row = {}, more = {}) {
  simulateTime();
  const [node, other] = [await FakeNode.start(columns), await FakeNode.start({ node: 'other' })];
  const toTarget = ({ target: { host, port } }: FakeNode) =>
    routeTarget([{ host, port }], { connectTimeoutMs: TIMEOUT_MS, statementTimeoutMs: TIMEOUT_MS });
  const [readWrite, readOnly] = (kind === 'write' ? [node, other] : [other, node]).map(toTarget);
  const clock = clockFrom(newClockOrigin());
  const all: Recorded[] = [];
  const events: Recorded[] = [];
  const record = (given: object) => {
    const event = given as Recorded;
    all.push(event);
    if (event.kind === kind) events.push(event);
  };
  const context = { clock, record, limit: new ConnectionLimit(clock), reachability: new ProxyReachability() };
  const writers = { writers: 2, firstWriter: 40, writesPerSecond: 10 };
  const readers = { readers: 2, firstReader: 40, readsPerSecond: 10 };
  const config = { readWrite, readOnly, ...writers, ...readers, probes: 0, rotateEveryMs: 600_000, ...more };
  const load = (kind === 'write' ? writeLoad : readLoad)(config, context);
  onTestFinished(() => load.drain());
  /** Runs the load until that many attempts are recorded, and returns them all. */
  const collect = async (count: number) => {
    load.start();
    await until(() => events.length >= count);
    await load.drain();
    return events;
  };
  return { node, other, clock, config, context, load, all, events, collect };
}

describe('the writers', () => {
  it('record each row that the node has stored, once, with its own number and the time that it was sent', async () => {
    const { node, other, collect } = await prepare('write', {}, { rotateEveryMs: 500 });
    const writes = await collect(30);
    const sent = writes.map(({ writer, seq, startMs }) => [writer, seq, Math.round(startMs * 1000)].join());
    expect(node.stored.map(({ values }) => values.join()).sort()).toEqual(sent.sort());
    const byWriter = Map.groupBy(writes, ({ writer }) => writer);
    expect([...byWriter.keys()].sort()).toEqual([40, 41]);
    for (const own of byWriter.values()) expect(own.map(({ seq }) => seq)).toEqual(own.map((_, n) => n + 1));
    expect(node.logins.length).toBeGreaterThan(3);
    expect(node.logins.filter((login) => !login.includes('patroni-chaos writer'))).toEqual([]);
    expect(other.logins).toEqual([]);
    await until(() => node.sockets.size === 0);
  });

  it('record who answered and where its WAL stood, and on a new session when the server began to answer', async () => {
    const writes = await (await prepare('write')).collect(10);
    const [first, last] = [writes.find(({ writer }) => writer === 41), writes.findLast(({ writer }) => writer === 41)];
    const times = { startMs: A_NUMBER, t: A_NUMBER };
    const base = { kind: 'write', unc: 0, src: 'writer-41', writer: 41, stage: 'execute', outcome: 'ok', ...times };
    const answer = { node: 'patroni1', inRecovery: false, timeline: 3, lsn: '0/5000' };
    expect(first).toEqual({ ...base, ...answer, seq: 1, firstByteMs: A_NUMBER });
    expect(last).toEqual({ ...base, ...answer, seq: A_NUMBER });
    expect([first.startMs <= first.firstByteMs, first.firstByteMs <= first.t]).toEqual([true, true]);
  });

  it('take the node and the timeline from each answer, also on a session that they keep', async () => {
    const { node, collect } = await prepare('write', {}, { writers: 1 });
    const moved = { node: 'patroni2', timeline: 4, lsn: '0/7000' };
    node.reply = ({ values }) => {
      if (values[1] === '4') Object.assign(node.columns, moved);
    };
    expect((await collect(4)).slice(2, 4)).toMatchObject([{ node: 'patroni1', timeline: 3, lsn: '0/5000' }, moved]);
  });

  it('mark only the write whose commit the standby has not confirmed', async () => {
    const { node, collect } = await prepare('write', {}, { writers: 1 });
    node.reply = ({ values }) => (values[1] === '3' ? 'local-only' : undefined);
    const writes = await collect(5);
    expect(writes.filter((one) => 'localOnly' in one)).toMatchObject([{ seq: 3, outcome: 'ok', localOnly: true }]);
  });

  it.for([
    ['is refused', { code: '53100', message: 'disk full' }, 'rejected', '53100'],
    ['ends its backend', { code: '57P01', severity: 'FATAL' }, 'indeterminate', '57P01'],
    ['is stored without an answer', 'close', 'indeterminate', 'CLOSED'],
    ['hangs', 'hang', 'indeterminate', 'TIMEOUT'],
  ] as const)(
    'record a write that %s, never repeat it, and go on in a new session',
    async ([, reply, outcome, code]) => {
      const { node, collect } = await prepare('write', {}, { writers: 1 });
      node.reply = ({ values }) => (values[1] === '3' ? reply : undefined);
      const writes = await collect(6);
      const failed = node.received.find(({ values }) => values[1] === '3');
      const nth = node.received.filter(({ session }) => session === failed.session).length;
      const base = { kind: 'write', unc: 0, src: 'writer-40', writer: 40, seq: 3, stage: 'execute', nth };
      const rest = { message: code === '53100' ? 'disk full' : A_TEXT, startMs: A_NUMBER, t: A_NUMBER };
      expect(writes.filter((one) => one.outcome !== 'ok')).toEqual([{ ...base, outcome, code, ...rest }]);
      expect(failed.values[2]).toBe(String(Math.round(writes[2].startMs * 1000)));
      expect(writes[2].t - writes[2].startMs >= TIMEOUT_MS).toBe(reply === 'hang');
      expect(node.received.map(({ values }) => Number(values[1]))).toEqual(writes.map((_, n) => n + 1));
      expect(node.received[3].session).toBeGreaterThan(failed.session);
    },
  );

  it('name the read-only node that refuses them, and ask a session for that only once', async () => {
    const { node, collect } = await prepare('write', REPLICA, { probes: 1 });
    const writes = (await collect(30)).filter(({ stage }) => stage === 'execute');
    const refusal = { outcome: 'rejected', code: '25006', node: 'patroni2', inRecovery: true };
    expect(writes).toMatchObject(writes.map(() => refusal));
    const asked = node.received.filter(({ isWrite }) => !isWrite).map(({ session }) => session);
    expect([new Set(asked).size, writes.some(({ nth }) => nth > 1)]).toEqual([asked.length, true]);
  });

  it('record a refusal although the node then no longer gives its name', async () => {
    const { node, collect } = await prepare('write', REPLICA);
    node.reply = ({ isWrite }) => (isWrite ? undefined : 'close');
    const [write] = await collect(1);
    expect([write.outcome, write.code, write.node]).toEqual(['rejected', '25006', undefined]);
  });
});

describe('the readers', () => {
  it.for([
    [REPLICA, { node: 'patroni2', inRecovery: true, newestSentMs: null }],
    [
      { ...REPLICA, newest_us: 12_500 },
      { node: 'patroni2', inRecovery: true, newestSentMs: 12.5 },
    ],
    [{ newest_us: 0 }, { node: 'patroni1', inRecovery: false, newestSentMs: 0, openedMs: A_NUMBER }],
  ] as const)('record who answered, and how fresh its data was: %j', async ([columns, answer]) => {
    const { node, other, collect } = await prepare('read', columns);
    const reads = await collect(10);
    const base = { kind: 'read', unc: 0, stage: 'execute', outcome: 'ok', startMs: A_NUMBER };
    expect(reads).toEqual(reads.map(({ reader, t }) => ({ ...base, t, reader, src: `reader-${reader}`, ...answer })));
    expect(new Set(reads.map(({ reader }) => reader))).toEqual(new Set([40, 41]));
    expect([node.received.length, node.stored, other.logins]).toEqual([reads.length, [], []]);
    expect(node.logins[0]).toContain('patroni-chaos reader');
  });

  it('on a node that is promoted say that their session is older', async () => {
    const { node, clock, collect } = await prepare('read', REPLICA, { readers: 1 });
    let promotedMs = 0;
    node.reply = () => {
      if (node.received.length === 5) [promotedMs, node.columns['in_recovery']] = [clock.now(), false];
    };
    const { inRecovery, openedMs } = (await collect(8))[7];
    expect([inRecovery, openedMs < promotedMs]).toEqual([false, true]);
  });

  it.for([
    ['is cancelled', { code: '40001' }, 'rejected', '40001'],
    ['loses its connection', 'close', 'indeterminate', 'CLOSED'],
    ['hangs', 'hang', 'indeterminate', 'TIMEOUT'],
  ] as const)('record a read that %s, and go on in a new session', async ([, reply, outcome, code]) => {
    const { node, collect } = await prepare('read', REPLICA, { readers: 1 });
    node.reply = () => (node.received.length === 3 ? reply : undefined);
    const reads = await collect(6);
    const base = { kind: 'read', unc: 0, src: 'reader-40', reader: 40, stage: 'execute', message: A_TEXT };
    const { startMs, t } = reads[2] as Recorded;
    expect(reads.filter((one) => one.outcome !== 'ok')).toEqual([{ ...base, outcome, code, startMs, t }]);
    expect(t - startMs >= TIMEOUT_MS).toBe(reply === 'hang');
    expect(node.received[3].session).toBeGreaterThan(node.received[2].session);
  });
});

describe.for([
  ['write', 'writer'],
  ['read', 'reader'],
] as const)('a load of %ss', ([kind, role]) => {
  it.for([
    [{ code: '53300' }, '53300'],
    [{ code: '57P01' }, '57P01'],
    ['close', 'CLOSED'],
    ['hang', 'TIMEOUT'],
  ] as const)('records a login that ends with %j as rejected, and tries again', async ([login, code]) => {
    const { node, load, events } = await prepare(kind, {}, { [`${role}s`]: 1 });
    node.login = login;
    load.start();
    await until(() => events.length >= 2);
    node.login = undefined;
    await until(() => events.at(-1).outcome === 'ok');
    const base = { kind, unc: 0, src: `${role}-40`, [role]: 40, stage: 'connect', message: A_TEXT };
    const { startMs, t } = events[0] as Recorded;
    expect(events[0]).toEqual({ ...base, outcome: 'rejected', code, startMs, t, ...(kind === 'write' && { seq: 1 }) });
    expect(t - startMs >= TIMEOUT_MS).toBe(login === 'hang');
    expect(events.map(({ seq }) => seq)).toEqual(events.map((_, n) => (kind === 'write' ? n + 1 : undefined)));
  });

  it('records a slow answer when it comes, even during the drain, and what was skipped meanwhile', async () => {
    const { node, load, clock, events, all } = await prepare(kind, {}, { [`${role}s`]: 1 });
    node.reply = () => (node.received.length === 3 ? 'hang' : undefined);
    load.start();
    await until(() => node.hanging === 1);
    await sleep(1000);
    const drained = load.drain();
    await sleep(500);
    const resumedMs = clock.now();
    expect(events).toHaveLength(2);
    node.resume();
    await drained;
    expect(events.slice(2)).toMatchObject([{ outcome: 'ok' }]);
    expect([events[2].t >= resumedMs, events[2].startMs <= resumedMs - 1500]).toEqual([true, true]);
    const skipped = all.findLast((one) => one.kind === 'skipped');
    expect([skipped.src, skipped.count >= 9, skipped.fromMs <= resumedMs - 1300]).toEqual([role, true, true]);
  });

  it('opens connections without a timeout at its own port while that is down', async () => {
    const { node, other, load, all } = await prepare(kind);
    node.login = 'hang';
    load.start();
    await sleep(2000);
    await load.drain();
    const untimed = all.filter((one) => one.kind === 'untimed-connect');
    expect(untimed).toMatchObject([0, 1, 2].map(() => ({ port: kind, outcome: 'unanswered' })));
    expect(other.logins).toEqual([]);
  });
});

it("each further route has its own ports and numbers, and its name on all of its load's events", async () => {
  const { node, other, config, context, all } = await prepare('write');
  const { readWrite, readOnly } = config;
  const routes = [
    { name: 'second', readWrite, readOnly },
    { name: 'third', readWrite: readOnly, readOnly: readWrite },
  ];
  const loads = routeLoads({ ...config, routes } as never, context);
  const listSeen = () =>
    new Set(
      all
        .filter(({ outcome }) => outcome === 'ok')
        .flatMap(({ kind, route, writer, reader, node: by }) =>
          by ? `${route} ${kind} ${Math.floor((reader ?? writer) / 1000)} ${by}` : [],
        ),
    );
  for (const load of loads) load.start();
  await until(() => listSeen().size >= 4);
  node.login = other.login = 'hang';
  node.closeSessions();
  await sleep(2000);
  await Promise.all(loads.map((load) => load.drain()));
  expect(listSeen()).toEqual(
    new Set(['second write 1 patroni1', 'second read 1 other', 'third write 2 other', 'third read 2 patroni1']),
  );
  expect(new Set(all.map(({ kind }) => kind))).toEqual(new Set(['write', 'read', 'skipped', 'untimed-connect']));
  expect(all.filter(({ route }) => route === undefined)).toEqual([]);
});
