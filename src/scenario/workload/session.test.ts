import type { Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import { classify } from './classify.js';
import type { Prepared } from './prepared.js';
import { Session } from './session.js';
import {
  answerOf,
  BOUND,
  describedRow,
  scriptedServer,
  INSERTED,
  message,
  PARSED,
  READY,
} from './testing/scripted-server.js';
import { simulateTime } from '../../core/testing/simulate-time.js';
import { sleep } from '../../core/wait.js';

const WRITE: Prepared<{ node: string | null; lsn: string }> = {
  name: 'write',
  text: 'INSERT …',
  read: ([node = null, lsn]) => {
    if (lsn == null) throw new Error('no lsn');
    return { node, lsn };
  },
};

const NOTICE = message(
  'N',
  'SWARNUNG\0VWARNING\0C01000\0Mstorniere Warten auf synchrone Replikation\0RSyncRepWaitForLSN\0\0',
);
const ERROR = message('E', 'SERROR\0VERROR\0C40001\0Mcould not commit\0\0');
const ENDED = message('E', 'SFATAL\0VFATAL\0C57P01\0Mterminating connection\0\0');
const WHOLE = answerOf('patroni1', '0/1');

/**
 * Opens a session whose statement is prepared. Its further executions get the given answers in turn, each in the given
 * parts; after the last answer, whole ones.
 */
async function prepared(...answers: (readonly Buffer[])[]) {
  const received: string[] = [];
  let socket: Socket | undefined;
  const next = [[PARSED, WHOLE], ...answers];
  const target = await scriptedServer((bytes, from) => {
    socket = from;
    received.push(bytes.toString('latin1'));
    const parsed = bytes[0] === 'P'.charCodeAt(0) && received.length > 1 ? [PARSED, WHOLE] : null;
    void send(from, parsed ?? next.shift() ?? [WHOLE]);
  });
  const session = await Session.open(target);
  await session.run(WRITE, [0, 0]);
  return { session, received, server: () => socket };
}

async function send(socket: Socket, parts: readonly Buffer[]): Promise<void> {
  for (const part of parts) {
    if (parts.length > 1) await sleep(2);
    socket.write(part);
  }
}

const failure = (error: unknown) => {
  const { outcome, code } = classify(error, 'execute');
  return { outcome, code };
};

describe('a statement that the session has prepared', () => {
  it('is parsed once, and its row is read as text', async () => {
    const { session, received } = await prepared([answerOf(null, '0/2')], [answerOf('nöde', '0/3')]);
    expect(await session.run(WRITE, [1, null])).toEqual({ node: null, lsn: '0/2' });
    expect(await session.run(WRITE, ['ü', 2.5])).toEqual({ node: 'nöde', lsn: '0/3' });
    expect(received.map((text) => text[0])).toEqual(['P', 'B', 'B']);
    session.drop();
  });

  it('is parsed each time without a name, in the same message: a pooler may pass it to another server', async () => {
    const received: string[] = [];
    const target = await scriptedServer((bytes, from) => {
      received.push(bytes.toString('latin1'));
      from.write(Buffer.concat([PARSED, answerOf('patroni1', `0/${received.length}`)]));
    });
    const session = await Session.open(target);
    const unnamed = { ...WRITE, name: '', text: 'SELECT ü' };
    const pooled = await Session.open({ ...target, poolsTransactions: true });
    await pooled.run(WRITE, [1]);
    expect(received.splice(0)).toEqual([expect.stringMatching(/^P....\0INSERT/s)]);
    pooled.drop();
    for (const lsn of ['0/1', '0/2', '0/3']) expect(await session.run(unnamed, [1])).toEqual({ node: 'patroni1', lsn });
    const parse = 'P\0\0\0\x11\0SELECT \xc3\xbc\0\0\0';
    expect(received.map((text) => text.startsWith(`${parse}B`))).toEqual([true, true, true]);
    session.drop();
  });

  it('is not acknowledged before ReadyForQuery', async () => {
    const { session, server } = await prepared([Buffer.concat([BOUND, describedRow('patroni1', '0/1'), INSERTED])]);
    let done = false;
    const run = session.run(WRITE, [1, 1]).then(() => (done = true));
    await sleep(20);
    expect(done).toBe(false);
    server()?.write(READY);
    await run;
    session.drop();
  });

  it.each([
    ['before the row', [Buffer.concat([BOUND, NOTICE, describedRow('patroni1', '0/1'), INSERTED, READY])]],
    ['before the end', [Buffer.concat([BOUND, describedRow('patroni1', '0/1'), NOTICE, INSERTED, READY])]],
    ['first, alone', [NOTICE, WHOLE]],
    ['in parts', [NOTICE.subarray(0, 9), Buffer.concat([NOTICE.subarray(9), WHOLE])]],
  ])('tells of a local commit: a notice %s', async (_when, parts) => {
    const { session } = await prepared(parts);
    expect(await session.run(WRITE, [1, 1])).toEqual({ node: 'patroni1', lsn: '0/1' });
    expect(session.localOnly).toBe(true);
    await session.run(WRITE, [1, 2]);
    expect(session.localOnly).toBe(false);
    session.drop();
  });

  it.each([
    ['instead of the row', [Buffer.concat([ERROR, READY])]],
    ['after the row', [Buffer.concat([BOUND, describedRow('patroni1', '0/1'), ERROR, READY])]],
    ['after the row, and the end later', [Buffer.concat([BOUND, describedRow('patroni1', '0/1'), ERROR]), READY]],
  ])('fails with an error %s, and the session can be used again', async (_when, parts) => {
    const { session } = await prepared(parts);
    expect(failure(await session.run(WRITE, [1, 1]).catch((error: unknown) => error))).toEqual({
      outcome: 'rejected',
      code: '40001',
    });
    expect(await session.run(WRITE, [1, 2])).toEqual({ node: 'patroni1', lsn: '0/1' });
    expect(session.usable).toBe(true);
    session.drop();
  });

  it('fails when its row cannot be read', async () => {
    const { session } = await prepared([answerOf('patroni1', null)]);
    await expect(session.run(WRITE, [1, 1])).rejects.toThrow('no lsn');
    expect(await session.run(WRITE, [1, 2])).toEqual({ node: 'patroni1', lsn: '0/1' });
    session.drop();
  });

  it('returns the row of the last of several statements, or none', async () => {
    const first = Buffer.concat([describedRow('2s', '2s'), message('C', 'SELECT 1\0')]);
    const { session } = await prepared([first, WHOLE], [first, INSERTED, READY]);
    expect(await session.run({ ...WRITE, name: '' }, [])).toEqual({ node: 'patroni1', lsn: '0/1' });
    expect(await session.run({ ...WRITE, name: '' }, [])).toBeUndefined();
    session.drop();
  });
});

describe('a prepared statement on a connection that ends', () => {
  it('is indeterminate: closed without an answer', async () => {
    const { session, server } = await prepared([]);
    const run = session.run(WRITE, [1, 1]).catch((error: unknown) => error);
    await sleep(10);
    server()?.destroy();
    expect(failure(await run)).toEqual({ outcome: 'indeterminate', code: 'CLOSED' });
    expect(session.usable).toBe(false);
  });

  it('is indeterminate: closed in the middle of the answer', async () => {
    const { session, server } = await prepared([WHOLE.subarray(0, WHOLE.length - 3)]);
    const run = session.run(WRITE, [1, 1]).catch((error: unknown) => error);
    await sleep(10);
    server()?.destroy();
    expect(failure(await run)).toEqual({ outcome: 'indeterminate', code: 'CLOSED' });
  });

  it('is indeterminate: reset', async () => {
    const { session, server } = await prepared([]);
    const run = session.run(WRITE, [1, 1]).catch((error: unknown) => error);
    await sleep(10);
    server()?.resetAndDestroy();
    expect(failure(await run)).toEqual({ outcome: 'indeterminate', code: 'ECONNRESET' });
  });

  it('is indeterminate: the server says that it terminates', async () => {
    const { session } = await prepared([ENDED]);
    const run = session.run(WRITE, [1, 1]).catch((error: unknown) => error);
    expect(failure(await run)).toEqual({ outcome: 'indeterminate', code: '57P01' });
    session.drop();
  });

  it('is indeterminate: no answer in time, and the connection is dropped', async () => {
    const target = await scriptedServer((bytes, socket) => {
      if (bytes[0] === 'P'.charCodeAt(0)) socket.write(Buffer.concat([PARSED, WHOLE]));
    });
    const session = await Session.open({ ...target, statementTimeoutMs: 100 });
    await session.run(WRITE, [0, 0]);
    const run = session.run(WRITE, [1, 1]).catch((error: unknown) => error);
    expect(failure(await run)).toEqual({ outcome: 'indeterminate', code: 'TIMEOUT' });
    expect(session.usable).toBe(false);
    await expect(session.run(WRITE, [1, 2])).rejects.toThrow('no answer within 100 ms');
  });

  it('has the whole time for each answer, however long the session was idle before', async () => {
    simulateTime();
    let answers = 3;
    const target = await scriptedServer((bytes, from) => {
      const isParsed = bytes[0] === 'P'.charCodeAt(0);
      answers -= 1;
      if (answers >= 0) void send(from, [isParsed ? Buffer.concat([PARSED, WHOLE]) : WHOLE]);
    });
    const session = await Session.open({ ...target, statementTimeoutMs: 600 });
    await session.run(WRITE, [1, 1]);
    await sleep(400);
    await session.run(WRITE, [1, 2]);
    await sleep(1000);
    expect(session.usable).toBe(true);
    await session.run(WRITE, [1, 3]);
    const startMs = performance.now();
    const run = session.run(WRITE, [1, 4]).catch((error: unknown) => error);
    expect(failure(await run)).toEqual({ outcome: 'indeterminate', code: 'TIMEOUT' });
    expect(performance.now() - startMs).toBeGreaterThan(590);
    expect(session.usable).toBe(false);
  });

  it('is indeterminate: dropped by the caller', async () => {
    const { session } = await prepared([]);
    const run = session.run(WRITE, [1, 1]).catch((error: unknown) => error);
    session.drop();
    expect(failure(await run)).toEqual({ outcome: 'indeterminate', code: 'CLOSED' });
  });

  it('tells at once that the server has closed it, not that the caller has', async () => {
    const lost: string[] = [];
    const [closed, dropped] = await Promise.all([prepared(), prepared()]);
    closed.session.onLost = () => lost.push('closed');
    dropped.session.onLost = () => lost.push('dropped');
    closed.server()?.destroy();
    dropped.session.drop();
    await sleep(50);
    expect(lost).toEqual(['closed']);
  });
});
