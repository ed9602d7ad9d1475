import { setTimeout } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nameNodes, nameOfNode } from './node-identity.js';
import { NodeProbe } from './probe.js';
import { FakeNode, type Received, type Recorded, type Row } from './testing/fake-node.js';
import { refusing } from './testing/fake-server.js';

const REPLICA = { in_recovery: true, received_lsn: '0/6000', wal_receiver: 'streaming' };
const SHUTTING_DOWN = { code: '57P03', message: 'the database system is shutting down' };
const TERMINATED = { code: '57P01', severity: 'FATAL' };
const A_TEXT = expect.any(String) as string;
const WALL_MS = 1_800_000_000_000;

const isPatient = ({ text }: Received) => text.includes('clock_timestamp');
const isProbeWrite = (one: Received) => one.isWrite && !isPatient(one);
const listStarts = (events: { startMs: number }[]) => events.map(({ startMs }) => startMs);

async function until(isSo: () => unknown): Promise<void> {
  while (!isSo()) await setTimeout(1);
}

/** A probe of the node `db1`, on a clock that moves only while the probe and its patient writer both wait. */
async function probeNode(columns: Row = {}, { target = {}, context = {} } = {}) {
  const node = await FakeNode.start(columns);
  const events: Recorded[] = [];
  const time = { nowMs: 0 };
  let resting: { dueMs: number; wake: () => void }[] = [];
  const ticker = {
    isRunning: true,
    passed: (ms: number) =>
      new Promise<void>((wake) => (ticker.isRunning ? resting.push({ dueMs: time.nowMs + ms, wake }) : wake())),
  };
  const clock = { now: () => time.nowMs, fromWall: (ms: number) => ms - WALL_MS };
  const record = (event: Recorded) => void events.push(event);
  const probe = new NodeProbe('db1', { ...node.target, ...target }, {
    clock,
    record,
    ticker,
    nodeClock: null,
    ...context,
  } as never);
  let isStarted = false;
  /** Starts the probe at the first call. */
  const runUntil = async (endMs: number): Promise<void> => {
    if (!isStarted) probe.start();
    isStarted = true;
    for (;;) {
      await until(() => resting.length + node.hanging >= 2);
      const [next, ...later] = resting.toSorted((a, b) => a.dueMs - b.dueMs);
      time.nowMs = Math.max(time.nowMs, Math.min(endMs, next?.dueMs ?? endMs));
      if (!next || next.dueMs > endMs) return;
      resting = later;
      next.wake();
    }
  };
  const stop = async (): Promise<void> => {
    const stopped = probe.stop();
    ticker.isRunning = false;
    for (const { wake } of resting) wake();
    await stopped;
  };
  onTestFinished(() => {
    node.closeSessions();
    return stop();
  });
  const list = (kind: string, src: string) => () => events.filter((one) => one.kind === kind && one.src === src);
  const lists = {
    looks: list('probe', 'probe'),
    writes: list('direct-write', 'probe'),
    patient: list('direct-write', 'probe-patient'),
  };
  return { node, events, time, runUntil, stop, ...lists };
}

describe('the probe of a primary', () => {
  it('records what the node says of itself, and its write, each from its start to its answer', async () => {
    const { node, events, time, runUntil } = await probeNode();
    node.reply = () => void (time.nowMs += 3);
    await runUntil(0);
    const base = { unc: 0, src: 'probe', target: 'db1', outcome: 'ok', stage: 'execute' };
    const answer = { node: 'patroni1', inRecovery: false, timeline: 3 };
    const status = { lsn: '0/5000', receivedLsn: null, walReceiver: null, sessions: 7 };
    expect(events).toEqual([
      { kind: 'probe', ...base, startMs: 0, t: 3, ...answer, ...status },
      { kind: 'direct-write', ...base, startMs: 3, t: 6, seq: 1, ...answer },
    ]);
  });

  it('writes at every look, on one session, and records exactly the rows that the node has stored', async () => {
    const { node, runUntil, looks, writes } = await probeNode();
    await runUntil(400);
    expect(listStarts(looks())).toEqual([0, 100, 200, 300, 400]);
    expect(writes().map(({ seq }) => seq)).toEqual([1, 2, 3, 4, 5]);
    expect(node.stored.filter(isProbeWrite).map(({ values, session }) => [...values, session])).toEqual(
      writes().map(({ seq }) => ['db1', String(seq), 1]),
    );
  });

  it('keeps its pace where a look takes time', async () => {
    const { node, time, runUntil, looks } = await probeNode();
    node.reply = () => void (time.nowMs += 10);
    await runUntil(200);
    expect(listStarts(looks())).toEqual([0, 100, 200]);
  });

  it('takes the role and the timeline of a write from that write, not from the look before it', async () => {
    const { node, runUntil, writes } = await probeNode();
    node.reply = ({ isWrite }) => {
      if (isWrite) node.columns['timeline'] = 4;
    };
    await runUntil(0);
    expect(writes()).toMatchObject([{ timeline: 4 }]);
  });

  it('marks only the write whose commit the standby has not confirmed', async () => {
    const { node, runUntil, writes } = await probeNode();
    node.reply = ({ values }) => (values[1] === '2' ? 'local-only' : undefined);
    await runUntil(200);
    expect(writes().map(({ localOnly }) => localOnly)).toEqual([undefined, true, undefined]);
  });

  it.for([
    ['is refused', { code: '53100' }, 'rejected', '53100'],
    ['ends its backend', TERMINATED, 'indeterminate', '57P01'],
    ['loses its connection', 'close', 'indeterminate', 'CLOSED'],
  ] as const)(
    'records a write that %s, and goes on with a new session and number',
    async ([, reply, outcome, code]) => {
      const { node, runUntil, writes, looks } = await probeNode();
      node.reply = ({ values }) => (values[1] === '1' ? reply : undefined);
      await runUntil(100);
      const failure = {
        unc: 0,
        src: 'probe',
        target: 'db1',
        startMs: 0,
        t: 0,
        seq: 1,
        stage: 'execute',
        outcome,
        code,
      };
      expect(writes()).toEqual([
        { kind: 'direct-write', ...failure, message: A_TEXT },
        expect.objectContaining({ seq: 2, outcome: 'ok' }),
      ]);
      expect(looks().map((look) => look.outcome)).toEqual(['ok', 'ok']);
      expect(node.received.at(-1)?.session).toBe(2);
      await until(() => node.sockets.size === 1);
    },
  );

  it('records a write without an answer as indeterminate', async () => {
    const { node, runUntil, writes } = await probeNode({}, { target: { statementTimeoutMs: 500 } });
    node.reply = (one) => (isProbeWrite(one) ? 'hang' : undefined);
    await runUntil(0);
    await until(() => writes().length > 0);
    expect(writes()).toMatchObject([{ outcome: 'indeterminate', code: 'TIMEOUT', stage: 'execute', seq: 1 }]);
  });

  it('only looks while its writes would disturb an election', async () => {
    const ownWal = { pauses: (target: string, nowMs: number) => target === 'db1' && nowMs < 600 };
    const { runUntil, looks, writes, patient } = await probeNode({}, { context: { ownWal } });
    await runUntil(750);
    expect([looks().length, listStarts(writes()), listStarts(patient())]).toEqual([8, [600, 700], [750]]);
  });

  it('looks once a second while nothing happens, and at once when something does', async () => {
    const pollRate = { isFast: () => false };
    const { runUntil, looks } = await probeNode({}, { context: { pollRate } });
    await runUntil(1420);
    pollRate.isFast = () => true;
    await runUntil(1550);
    expect(listStarts(looks())).toEqual([0, 1000, 1450, 1550]);
  });

  it('learns the name of a node that knows only its address and its start', async () => {
    onTestFinished(() => nameNodes());
    const { runUntil, writes } = await probeNode({ node: '127.0.0.1 1700000000.5' });
    await runUntil(0);
    expect([writes()[0].node, nameOfNode('10.0.0.9 1700000000.5')]).toEqual(['db1', 'db1']);
  });

  it('closes its sessions when it stops, and has recorded the write that was under way', async () => {
    const { node, runUntil, stop, writes } = await probeNode();
    await runUntil(250);
    node.reply = (one) => (isProbeWrite(one) ? 'hang' : undefined);
    await runUntil(300);
    const stopped = stop();
    await until(() => node.sockets.size === 1);
    node.resume();
    await stopped;
    expect(writes().at(-1)).toMatchObject({ startMs: 300, outcome: 'ok' });
    await until(() => node.sockets.size === 0);
  });
});

describe('the probe of a replica', () => {
  it('records its positions, and asks it to write once a second, on the same session', async () => {
    const { node, runUntil, looks, writes, patient } = await probeNode(REPLICA);
    await runUntil(3000);
    const status = { inRecovery: true, timeline: 3, lsn: '0/5000', receivedLsn: '0/6000', walReceiver: 'streaming' };
    expect(looks()).toMatchObject(
      Array.from({ length: 16 }, (_, n) => ({ startMs: 200 * n, outcome: 'ok', ...status })),
    );
    const refusal = { outcome: 'rejected', code: '25006', stage: 'execute', target: 'db1' };
    expect(writes()).toMatchObject([0, 1, 2, 3].map((n) => ({ startMs: 1000 * n, seq: n + 1, ...refusal })));
    expect([node.logins.length, patient()]).toEqual([1, []]);
  });

  it('records the write that a node in recovery accepts', async () => {
    const { node, runUntil, writes } = await probeNode(REPLICA);
    await runUntil(500);
    node.reply = ({ isWrite }) => (isWrite ? [{ node: 'patroni1', in_recovery: true, timeline: 3 }] : undefined);
    await runUntil(1000);
    expect(writes().at(-1)).toMatchObject({ startMs: 1000, outcome: 'ok', inRecovery: true });
  });

  it('looks more often at one without a stream, and makes up no timeline or position', async () => {
    const { runUntil, looks } = await probeNode({ ...REPLICA, wal_receiver: null, timeline: null, lsn: null });
    await runUntil(100);
    expect(listStarts(looks())).toEqual([0, 50, 100]);
    expect(looks().filter((look) => 'timeline' in look || 'lsn' in look || look.walReceiver !== null)).toEqual([]);
  });

  it('writes at the first look after a promotion, and is refused at the first after a demotion', async () => {
    const { node, runUntil, writes, patient } = await probeNode(REPLICA);
    await runUntil(100);
    Object.assign(node.columns, { in_recovery: false, timeline: 4 });
    await runUntil(1150);
    Object.assign(node.columns, REPLICA);
    await runUntil(2000);
    expect(writes()[1]).toMatchObject({ startMs: 200, outcome: 'ok', inRecovery: false, timeline: 4 });
    expect(writes().slice(-2)).toMatchObject([{ outcome: 'ok' }, { startMs: 1200, code: '25006' }]);
    expect(listStarts(patient())).toEqual([250, 500, 750, 1000]);
  });
});

describe('the probe of a node that fails', () => {
  it.for([
    ['starts up', { code: '57P03', message: 'the database system is starting up' }, '57P03', 100],
    ['shuts down', SHUTTING_DOWN, '57P03', 500],
    ['closes the connection', 'close', 'CLOSED', 100],
  ] as const)('records each login at one that %s, until it is back', async ([, login, code, pauseMs]) => {
    const { node, events, runUntil, looks } = await probeNode();
    node.login = login;
    await runUntil(pauseMs);
    const failure = { kind: 'probe', unc: 0, src: 'probe', target: 'db1', stage: 'connect', outcome: 'rejected', code };
    expect(events).toEqual([0, pauseMs].map((t) => ({ ...failure, startMs: t, t, message: A_TEXT })));
    node.login = undefined;
    await runUntil(2 * pauseMs + 100);
    expect(looks().slice(2)).toMatchObject([0, 100].map((ms) => ({ outcome: 'ok', startMs: 2 * pauseMs + ms })));
  });

  it('records a closed port and a silent one', async () => {
    const closed = await probeNode({}, { target: await refusing() });
    const silent = await probeNode({}, { target: { connectTimeoutMs: 20 } });
    silent.node.login = 'hang';
    await Promise.all([closed.runUntil(0), silent.runUntil(0)]);
    expect([...closed.events, ...silent.events]).toMatchObject(
      ['ECONNREFUSED', 'TIMEOUT'].map((code) => ({ kind: 'probe', stage: 'connect', outcome: 'rejected', code })),
    );
  });

  it.for([
    [{ code: '53200' }, 'rejected', '53200'],
    ['close', 'indeterminate', 'CLOSED'],
  ] as const)(
    'records a look that ends with %j, writes nothing then, and connects anew',
    async ([reply, outcome, code]) => {
      const { node, events, runUntil } = await probeNode();
      node.reply = ({ session }) => (session === 1 ? reply : undefined);
      await runUntil(100);
      expect(events).toMatchObject([
        { kind: 'probe', target: 'db1', stage: 'execute', outcome, code },
        { kind: 'probe', startMs: 100, outcome: 'ok' },
        { kind: 'direct-write', outcome: 'ok' },
      ]);
      expect(events[0]).not.toHaveProperty('inRecovery');
    },
  );

  it('gets no patient write once it shuts down', async () => {
    const { node, runUntil } = await probeNode();
    await runUntil(0);
    [node.login, node.reply] = [SHUTTING_DOWN, () => TERMINATED];
    await runUntil(600);
    expect(node.logins).toHaveLength(2);
  });
});

describe('the patient writer', () => {
  const base = { kind: 'direct-write', unc: 0, src: 'probe-patient', target: 'db1', stage: 'execute' };

  it("records the answer of a frozen node, long after the probe's timeout, and when the node executed the write", async () => {
    const options = { target: { statementTimeoutMs: 500 }, context: { nodeClock: { offset: 40, unc: 2 } } };
    const { node, runUntil, patient } = await probeNode({ executed: WALL_MS + 1040 }, options);
    node.reply = (one) => (isPatient(one) ? 'hang' : undefined);
    await runUntil(1000);
    await setTimeout(600);
    expect(patient()).toEqual([]);
    node.resume();
    await until(() => patient().length > 0);
    const answer = { outcome: 'ok', node: 'patroni1', inRecovery: false, timeline: 3, notBeforeMs: 998 };
    expect(patient()).toEqual([{ ...base, startMs: 250, t: 1000, seq: 1_000_000_001, ...answer }]);
    expect(node.stored.find(isPatient)?.values).toEqual(['db1', '1000000001']);
  });

  it('holds back the writes of the probe while its own commit hangs', async () => {
    const { node, runUntil, looks, writes } = await probeNode();
    node.reply = (one) => (isPatient(one) ? 'hang' : undefined);
    await runUntil(1000);
    expect([looks().at(-1).startMs, writes().at(-1).startMs]).toEqual([1000, 700]);
    node.reply = () => undefined;
    node.resume();
    await runUntil(1900);
    expect(listStarts(writes()).slice(8)).toEqual([1100, 1200, 1300, 1400, 1500, 1600, 1700, 1800, 1900]);
  });

  it.for([
    ['local-only', { outcome: 'ok', localOnly: true }],
    ['close', { outcome: 'indeterminate', code: 'CLOSED' }],
    [{ code: '25006' }, { outcome: 'rejected', code: '25006' }],
  ] as const)('records a write that ends with %j, and writes again', async ([reply, expected]) => {
    const { node, runUntil, patient } = await probeNode();
    node.reply = ({ values }) => (values[1] === '1000000001' ? reply : undefined);
    await runUntil(500);
    expect(patient()[0]).toMatchObject({ ...base, startMs: 250, ...expected });
    const answer = { outcome: 'ok', node: 'patroni1', inRecovery: false, timeline: 3 };
    expect(patient().slice(1)).toEqual([{ ...base, startMs: 500, t: 500, seq: 1_000_000_002, ...answer }]);
  });

  it('records neither a failed login, nor the write that its own stop ends', async () => {
    const { node, runUntil, stop, patient } = await probeNode();
    await runUntil(0);
    node.login = { code: '53300' };
    await runUntil(250);
    [node.login, node.reply] = [undefined, (one) => (isPatient(one) ? 'hang' : undefined)];
    await runUntil(500);
    await stop();
    expect([node.received.filter(isPatient).length, patient()]).toEqual([1, []]);
  });
});
