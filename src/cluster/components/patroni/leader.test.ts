import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { clockFrom, newClockOrigin } from '../../../core/clock.js';
import { PollRate } from '../../../history/poll-rate.js';
import type { NewEvent } from '../../../history/events.js';
import type { StackNode } from '../cluster.js';
import { observeLeader } from './leader.js';

/** A REST API that names `leader`, and its node. */
async function member(name: string, leader: { name: string | null }): Promise<{ node: StackNode; server: Server }> {
  const server = createServer((_request, response) => {
    const members = ['a', 'b'].map((one) => ({
      name: one,
      state: 'running',
      role: one === leader.name ? 'leader' : 'replica',
    }));
    response.end(JSON.stringify({ members }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const ports = new Map([['rest', { host: '127.0.0.1', port, container: port }]]);
  return { node: { name, role: 'patroni', ref: { via: 'none', id: 'node' }, ip: '', ports }, server };
}

it('follows the leader key through the members that answer', async () => {
  const leader = { name: 'a' as string | null };
  const [a, b] = await Promise.all([member('a', leader), member('b', leader)]);
  const clock = clockFrom(newClockOrigin());
  const pollRate = new PollRate(clock);
  pollRate.speedUp(Number.POSITIVE_INFINITY);
  const seen: string[] = [];
  const record = (event: NewEvent) => {
    if (event.kind === 'leader-key') seen.push(event.holder ?? 'none');
  };
  const observer = observeLeader(() => [a.node, b.node], { clock, record, pollRate });
  onTestFinished(() => observer.stop());
  await vi.waitFor(() => expect(seen).toEqual(['a']));
  a.server.closeAllConnections();
  a.server.close();
  leader.name = null;
  await vi.waitFor(() => expect(seen).toEqual(['a', 'none']), 5000);
  leader.name = 'b';
  await vi.waitFor(() => expect(seen).toEqual(['a', 'none', 'b']), 5000);
});
