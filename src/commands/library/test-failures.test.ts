import { EventEmitter } from 'node:events';
import { expect, it, vi } from 'vitest';
import { watchUncaught } from './test-failures.js';

it("sees each rejection until it is stopped, and the runner's listener stays the only one", async () => {
  const [source, report, counts] = [new EventEmitter(), vi.fn(), new Set<number>()];
  source.on('unhandledRejection', () => counts.add(source.listenerCount('unhandledRejection')));
  const stop = watchUncaught(report, source);
  for (const name of ['first', 'second', 'late']) {
    if (name === 'late') stop();
    await Promise.resolve(source.emit('unhandledRejection', name));
  }
  expect(report.mock.calls.flat()).toEqual(['first', false, 'second', false]);
  expect(counts).toEqual(new Set([1]));
});

it('lets a process without handlers die', () => {
  const [source, report] = [new EventEmitter(), vi.fn()];
  watchUncaught(report, source);
  source.emit('uncaughtExceptionMonitor', 'broken');
  expect(report).toHaveBeenCalledWith('broken', true);
  expect(source.eventNames()).toEqual(['uncaughtExceptionMonitor']);
});
