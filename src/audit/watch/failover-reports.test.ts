import { expect, it, onTestFinished, vi } from 'vitest';
import { FailoverReports, type SeenFailover } from './failover-reports.js';

/** Reports of a cluster on a clock that the test sets; each is written once `write` resolves. */
function reportsOf(write: () => Promise<void>) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let nowMs = 0;
  const seen: SeenFailover[] = [];
  const failures: unknown[] = [];
  const reports = new FailoverReports({
    clock: { now: () => nowMs },
    members: () => [],
    isReadOnly: false,
    isStandbyCluster: () => false,
    waiting: () => undefined,
    write: (failover) => {
      seen.push(failover);
      return write();
    },
    failed: (error) => failures.push(error),
  });
  /** `holder` takes the leader key and serves, until its failover is over. */
  const takesOver = async (holder: string) => {
    const at = () => ({ t: (nowMs += 1000), unc: 0, src: 'test' });
    const served = { outcome: 'ok', stage: 'execute', writer: 0, seq: 1, node: holder } as const;
    reports.see({ kind: 'leader-key', ...at(), op: 'put', holder });
    reports.see({ kind: 'write', ...at(), startMs: nowMs, ...served });
    nowMs += 5000;
    await vi.advanceTimersByTimeAsync(1000);
  };
  const leaders = () =>
    seen.map(({ events }) => events.flatMap((event) => (event.kind === 'leader-key' ? (event.holder ?? []) : [])));
  return { reports, takesOver, leaders, failures };
}

it('reports a failover that happens while the report of the last one is written', async () => {
  let finish: () => void = () => undefined;
  const { reports, takesOver, leaders } = reportsOf(() => new Promise((resolve) => (finish = resolve)));
  await takesOver('a');
  await takesOver('b');
  expect(leaders()).toEqual([['a', 'b']]);
  await takesOver('c');
  expect(leaders()).toHaveLength(1);
  finish();
  await vi.advanceTimersByTimeAsync(0);
  expect(leaders()).toEqual([
    ['a', 'b'],
    // The first of them is the state that it begins with.
    ['b', 'c'],
  ]);
  finish();
  await reports.stop();
});

it('tells of a report that could not be written, and writes the next one', async () => {
  const full = new Error('ENOSPC');
  const { reports, takesOver, leaders, failures } = reportsOf(() => Promise.reject(full));
  for (const name of ['a', 'b', 'c']) await takesOver(name);
  await reports.stop();
  expect(leaders()).toHaveLength(2);
  expect(failures).toEqual([full, full]);
});
