import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it, vi } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { NodeState, Remote } from '../../infra/remote/remote.js';
import { LogObserver } from './logs.js';
import { pollNodeStates } from './node-states.js';

const nodes = ['db1', 'db1-etcd'].map((name) => ({ name, ref: { via: 'ssh', id: 'db1' } }) as StackNode);
const up = (bootId: string): NodeState => ({ is: 'up', bootId });
const UNKNOWN: NodeState = { is: 'unknown' };

/** The events of a host that is in these states, one a second. */
async function eventsOf(...states: NodeState[]) {
  let looks = 0;
  const state = () => (looks < states.length ? Promise.resolve(states[looks++]) : new Promise(() => (looks += 1)));
  const clock = { now: () => looks * 1000, fromWall: Number, toWall: Number };
  const events: object[] = [];
  const remoteOf = () => ({ state }) as Remote;
  const observer = await pollNodeStates(remoteOf, { nodes }, { clock, record: (one) => events.push(one), everyMs: 1 });
  const answering: string[] = [];
  observer.onStart((node) => answering.push(node));
  await vi.waitFor(() => expect(looks).toBeGreaterThan(states.length));
  await observer.stop();
  return { events, answering };
}

it('dates a reboot by the silence around it, once the boot id shows it', async () => {
  expect((await eventsOf(up('a'), UNKNOWN, UNKNOWN, UNKNOWN, up('b'))).events).toMatchObject([
    { kind: 'container', node: 'db1', action: 'die', t: 1000, unc: 1000 },
    { kind: 'container', node: 'db1', action: 'start', t: 4000, unc: 1000 },
  ]);
});

it('sees a reboot between two looks, and a host that is known to be down', async () => {
  const restart = [{ action: 'die' }, { action: 'start' }];
  expect((await eventsOf(up('a'), up('b'))).events).toMatchObject(restart);
  expect((await eventsOf(up('a'), { is: 'down' }, { is: 'down' }, up('b'))).events).toMatchObject(restart);
});

it('takes silence alone for no death, and has the logs of all its nodes followed again', async () => {
  expect(await eventsOf(up('a'), UNKNOWN, up('a'))).toEqual({ events: [], answering: ['db1', 'db1-etcd'] });
});

it('follows a log again after its last line, once however often it is told to, by the clock of the node', async () => {
  const streams: Readable[] = [];
  const logs = vi.fn((_sinceWallMs: number, signal: AbortSignal) => {
    const stream = new Readable({ objectMode: true, read: () => undefined });
    signal.addEventListener('abort', () => stream.push(null));
    streams.push(stream);
    return Promise.resolve(stream);
  });
  const remoteOf = () => ({ logs, clock: () => Promise.resolve({ offset: 500, unc: 3 }) }) as unknown as Remote;
  const logsDir = mkdtempSync(join(tmpdir(), 'logs-'));
  const events: object[] = [];
  const clock = { now: () => 0, fromWall: Number, toWall: Number };
  const record = (event: object) => void events.push(event);
  const log = new LogObserver({
    remoteOf,
    node: { name: 'db1', ref: { via: 'docker', id: 'db1' } } as StackNode,
    logsDir,
    clock,
    record,
    readLine: () => null,
  });
  await log.follow();
  for (let times = 0; times < 3; times += 1) void log.restarted();
  streams[0]?.push({ wallMs: 2000.25, text: 'INFO: promoted self to leader by acquiring session lock' });
  streams[0]?.push(null);
  await vi.waitFor(() => expect(streams).toHaveLength(2));
  await log.stop();
  expect(logs.mock.calls.map(([since]) => since)).toEqual([500, 2000.25]);
  expect(events).toContainEqual(expect.objectContaining({ kind: 'log', t: 1500.25, unc: 3 }));
  expect(readFileSync(join(logsDir, 'db1.log'), 'utf8')).toMatch(/^1970-01-01T00:00:02.000250000Z INFO: promoted/);
});
