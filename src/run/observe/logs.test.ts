import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it, vi } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { Remote } from '../../infra/remote/remote.js';
import { LogObserver } from './logs.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

const [BEGIN_MS, END_MS] = [5000, 60_000];

/** The events of a run on a node whose log has lines of these times. */
async function eventsOf(role: string, times: number[], text = 'hello'): Promise<object[]> {
  const logs = vi.fn((sinceWallMs: number) =>
    Promise.resolve(Readable.from(times.filter((at) => at > sinceWallMs).map((wallMs) => ({ wallMs, text })))),
  );
  const remoteOf = () => ({ logs, clock: () => Promise.resolve({ offset: 0, unc: 1 }) }) as unknown as Remote;
  const events: object[] = [];
  const log = new LogObserver({
    remoteOf,
    node: { name: 'db1', role, ref: { via: 'docker', id: 'db1' } } as StackNode,
    logsDir: mkdtempSync(join(tmpdir(), 'logs-')),
    clock: { now: () => END_MS, fromWall: Number, toWall: () => BEGIN_MS },
    record: (event) => void events.push(event),
    readLine: () => null,
  });
  await log.follow();
  await new Promise((resolve) => setTimeout(resolve, 1200));
  await log.stop();
  return events;
}

const NO_DECISIONS = { kind: 'no-decisions', node: 'db1' };
const gapFrom = (fromMs: number) => [{ kind: 'gap', node: 'db1', fromMs, t: END_MS, isEmptyLog: true }];

it.concurrent.for([
  { role: 'patroni', log: 'empty', times: [], events: gapFrom(0) },
  { role: 'patroni', log: 'quiet', times: [1000], events: gapFrom(END_MS) },
  { role: 'patroni', log: 'read', times: [6000], events: [{ kind: 'log-message', message: 'hello' }] },
  { role: 'haproxy', log: 'empty', times: [], events: gapFrom(END_MS) },
  { role: 'haproxy', log: 'quiet', times: [1000], events: [] },
])('counts the gaps of $role with a log that is $log', async ({ role, times, events }) => {
  simulateTime();
  expect(await eventsOf(role, times)).toMatchObject(role === 'patroni' ? [...events, NO_DECISIONS] : events);
});

it('reads a coloured line without its colours', async () => {
  simulateTime();
  const events = await eventsOf('patroni', [6000], '\u001b[31mERROR\u001b[0m the address is taken');
  expect(events).toContainEqual(expect.objectContaining({ level: 'error', message: 'the address is taken' }));
});

it("records an error in a host's journal with its line in the masked copy", async () => {
  const entries = ['LOG:  one\n\ttwo', 'FATAL:  no login with password=CANARY'].map(
    (MESSAGE) => `${JSON.stringify({ __CURSOR: 'c', __REALTIME_TIMESTAMP: '6000000', MESSAGE })}\n`,
  );
  const exec = (_argv: string[], { onOutput }: { onOutput: (text: string, from: string) => void }): Promise<object> => {
    onOutput(entries.join(''), 'stdout');
    return Promise.resolve({ exitCode: 0, stderr: '' });
  };
  const remote = {
    exec,
    state: () => Promise.resolve({ is: 'down' }),
    clock: () => Promise.resolve({ offset: 0, unc: 1 }),
  };
  const events: object[] = [];
  const logsDir = mkdtempSync(join(tmpdir(), 'logs-'));
  const log = new LogObserver({
    remoteOf: () => remote as unknown as Remote,
    node: {
      name: 'db1',
      role: 'patroni',
      logs: [{ kind: 'journal', unit: 'patroni.service' }],
    } as unknown as StackNode,
    logsDir,
    clock: { now: () => END_MS, fromWall: Number, toWall: () => BEGIN_MS },
    record: (event) => void events.push(event),
    readLine: () => null,
  });
  await log.follow();
  await log.stop();
  const message = 'no login with password=[hidden]';
  expect(events).toMatchObject([
    { kind: 'log-error', message, lineNumber: 3, source: 'the journal of patroni.service' },
    { kind: 'log-message', message: 'one', lineNumber: 1 },
    { kind: 'log-message', message, lineNumber: 3 },
    NO_DECISIONS,
  ]);
  expect(readFileSync(join(logsDir, 'db1.log'), 'utf8').split('\n')[2]).toContain(message);
});
