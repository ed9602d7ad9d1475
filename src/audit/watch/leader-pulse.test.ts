import { createServer, type AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { clockFrom, newClockOrigin } from '../../core/clock.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { Ticker } from '../../scenario/workload/ticker.js';
import { LeaderPulse } from './leader-pulse.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

it('dates the silence of a frozen leader between the last request that it answered and the next', async () => {
  simulateTime();
  let [frozenMs, answered] = [Number.POSITIVE_INFINITY, 0];
  const clock = clockFrom(newClockOrigin());
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', () => {
      if (clock.now() > frozenMs) return;
      answered += 1;
      socket.end('HTTP/1.0 200 OK\r\n\r\n');
      if (answered === 2) frozenMs = clock.now();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const ports = new Map([['rest', { host: '127.0.0.1', port, container: port }]]);
  const leader: StackNode = { name: 'a', role: 'patroni', ref: { via: 'none', id: 'node' }, ip: '127.0.0.1', ports };
  const silent = vi.fn();
  const pulse = new LeaderPulse({ clock, ticker: new Ticker(clock), leader: () => leader, silent });
  pulse.start();
  onTestFinished(() => pulse.stop());
  await vi.waitFor(() => expect(answered).toBe(2), { timeout: 5000, interval: 1 });
  expect(pulse.silence).toBeNull();
  await vi.waitFor(() => expect(silent).toHaveBeenCalled(), 5000);
  const { t = 0, unc = 0 } = pulse.silence ?? {};
  expect(t).toBeGreaterThanOrEqual(frozenMs);
  expect(t - unc).toBeLessThanOrEqual(frozenMs);
});
