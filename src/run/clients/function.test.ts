import { expect, it, onTestFinished, vi } from 'vitest';
import { Cleanup } from '../../core/cleanup.js';
import { sleep } from '../../core/wait.js';
import type { ClientWrite } from '../../history/client.js';
import { FunctionClient } from './function.js';

function startCalling(call: (id: number) => unknown) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const writes: Omit<ClientWrite, 'id'>[] = [];
  const run = { clock: { now: () => performance.now() }, cleanup: new Cleanup(), signal: new AbortController().signal };
  const listener = { onWrite: (write: Omit<ClientWrite, 'id'>) => void writes.push(write), onProblem: vi.fn() };
  const client = new FunctionClient(run, { name: 'shop', call, rate: 10, firstId: 1 }, listener);
  client.start();
  return { client, writes, cleanup: run.cleanup };
}

it('keeps its rate while earlier calls are under way', async () => {
  const { writes } = startCalling(() => sleep(250));
  await vi.advanceTimersByTimeAsync(500);
  expect(writes).toMatchObject(
    [0, 100, 200].map((startMs, index) => ({ seq: index + 1, startMs, t: startMs + 250, outcome: 'ok' })),
  );
});

const readOnly = Object.assign(new Error('read-only transaction'), { code: '25006' });

it.for([
  [new Error('Failed query', { cause: readOnly }), { outcome: 'rejected', code: '25006', message: readOnly.message }],
  [new Error('Connection terminated'), { outcome: 'indeterminate', code: 'CLOSED' }],
  [Object.assign(new AggregateError([]), { code: 'ECONNREFUSED' }), { message: 'ECONNREFUSED' }],
  ['x'.repeat(1000), { message: 'x'.repeat(300) }],
  [undefined, { outcome: 'indeterminate', message: 'undefined' }],
] as const)('a call that throws has failed: %#', async ([thrown, expected]) => {
  const { writes } = startCalling(() => {
    throw thrown as Error;
  });
  await vi.advanceTimersByTimeAsync(50);
  expect(writes).toMatchObject([expected]);
});

it('waits a moment for its last calls, and records one that hangs once', async () => {
  const { client, writes } = startCalling((id) => sleep(id === 1 ? 60_000 : 500));
  await vi.advanceTimersByTimeAsync(150);
  expect(client.listUnanswered()).toMatchObject([{ startMs: 0 }, { startMs: 100 }]);
  await Promise.all([client.stop(), vi.advanceTimersByTimeAsync(70_000)]);
  expect(writes).toMatchObject([
    { seq: 2, outcome: 'ok' },
    { seq: 1, outcome: 'unanswered', t: 2000 },
  ]);
});

it('ends with a run that is broken off', async () => {
  const { writes, cleanup } = startCalling(() => undefined);
  await vi.advanceTimersByTimeAsync(150);
  await cleanup.close();
  await vi.advanceTimersByTimeAsync(1000);
  expect(writes).toHaveLength(2);
});
