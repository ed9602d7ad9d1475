import { expect, it, onTestFinished, vi } from 'vitest';
import { ClusterView } from '../../run/observe/view.js';
import { awaitRouted } from './await-routed.js';

const BASE = { id: 0, t: 0, unc: 0, src: 'runner' } as const;

function afterSwitchover() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const view = new ClusterView();
  const mark = (server: string, up: boolean, backend: 'postgres_rw' | 'postgres_ro' = 'postgres_rw') =>
    view.follow({ ...BASE, kind: 'proxy-server', proxy: 'haproxy', backend, server, up, detail: '' });
  for (const holder of ['patroni1', 'patroni2']) {
    view.follow({ ...BASE, kind: 'leader-key', op: 'put', holder });
    mark(holder, true);
  }
  const ended = vi.fn();
  void awaitRouted({ view, signal: new AbortController().signal }).then(ended);
  return { mark, ended };
}

it('waits while the port for writes has both leaders', async () => {
  const { mark, ended } = afterSwitchover();
  await vi.advanceTimersByTimeAsync(2000);
  expect(ended).not.toHaveBeenCalled();
  mark('patroni1', false);
  mark('patroni1', true, 'postgres_ro');
  await vi.advanceTimersByTimeAsync(100);
  expect(ended).toHaveBeenCalledOnce();
});

it('goes on if the proxy keeps the old leader', async () => {
  const { ended } = afterSwitchover();
  await vi.advanceTimersByTimeAsync(31_000);
  expect(ended).toHaveBeenCalledOnce();
});
