import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { UntimedConnections } from './untimed.js';

async function against(serve: (socket: Socket) => void): Promise<{ untimed: UntimedConnections; outcomes: string[] }> {
  const server = createServer((socket) => socket.on('error', () => undefined).once('data', () => serve(socket)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const outcomes: string[] = [];
  const untimed = new UntimedConnections({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }, 'write', {
    clock: { now: () => 0 },
    record: (event) => {
      if (event.kind === 'untimed-connect') outcomes.push(event.outcome);
    },
  });
  return { untimed, outcomes };
}

it.each([
  ['ok', (socket: Socket) => void socket.write('N')],
  ['failed', (socket: Socket) => void socket.end()],
  ['failed', (socket: Socket) => void socket.resetAndDestroy()],
])('records an attempt as %s, once', async (outcome, serve) => {
  const { untimed, outcomes } = await against(serve);
  for (const nowMs of [0, 200]) untimed.tick(nowMs, true);
  await expect.poll(() => outcomes, { timeout: 10_000 }).toEqual([outcome]);
  untimed.stop();
  expect(outcomes).toHaveLength(1);
});

it.each([
  ['no outage', 0, () => false],
  ['short stalls', 0, (ms: number) => ms % 1000 < 150],
  ['one outage', 3, () => true],
  ['twelve outages', 9, (ms: number) => ms % 5000 > 0],
])('with %s, leaves %i at a silent server and does not wait for them', async (_what, count, isOutage) => {
  const { untimed, outcomes } = await against(() => undefined);
  for (let ms = 0; ms < 60_000; ms += 10) untimed.tick(ms, isOutage(ms));
  untimed.stop();
  expect(outcomes).toEqual(Array<string>(count).fill('unanswered'));
});
