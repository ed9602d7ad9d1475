import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { StackNode } from '../../../cluster/components/cluster.js';
import type { FaultContext } from '../fault.js';
import { operate, outcomeOf } from './operation.js';
import { simulateTime } from '../../../core/testing/simulate-time.js';

afterEach(() => vi.unstubAllEnvs());

type Requested = Parameters<typeof operate>[1];
const SWITCHOVER: Requested = { operation: 'switchover' };

/** Requests an operation from a Patroni that is alive, and answers like this. */
async function request(answer: RequestListener, requested = SWITCHOVER) {
  const server = createServer((asked, response) => {
    if (asked.method === 'GET') response.end();
    else answer(asked, response);
  });
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return requestAt((server.address() as AddressInfo).port, requested);
}

function requestAt(port: number, requested: Requested) {
  const ports = new Map([['rest', { host: '127.0.0.1', port, container: 8008 }]]);
  const node: StackNode = { name: 'patroni1', role: 'patroni', ref: { via: 'docker', id: 'a' }, ip: '10.0.0.2', ports };
  const context = { clock: { now: () => 1000 }, cluster: { nodes: [node] } } as unknown as FaultContext;
  return operate(node, requested, null, context).inject();
}

const switchover = (status: number, body: string) =>
  request((_request, response) => response.writeHead(status).end(body));

describe('a switchover', () => {
  it('that takes long is in force, with its outcome open', async () => {
    expect(await switchover(503, 'Switchover status unknown')).toMatchObject({
      outcome: 'open',
      text: '503 after 0.0 s: Switchover status unknown (the outcome is open: Patroni goes on with it)',
    });
  });

  it('that is refused is told as refused, for the judge; an answer to something else is an error', async () => {
    expect(await switchover(412, 'no good candidates')).toMatchObject({ outcome: 'refused' });
    await expect(switchover(400, 'No leader was named')).rejects.toThrow('Patroni answered 400: No leader');
  });

  it('that is accepted is told as accepted', async () => {
    expect(await switchover(200, 'Successfully switched over')).toMatchObject({ outcome: 'accepted' });
  });
});

describe('an operation without an answer', () => {
  const dies: RequestListener = ({ socket }) => socket.destroy();

  it('has an open outcome if it moves the leader, which may die or be stuck meanwhile', async () => {
    simulateTime();
    expect(await request(dies)).toMatchObject({ outcome: 'open' });
    expect(await request(dies, { operation: 'failover' })).toMatchObject({ outcome: 'open' });
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.002');
    expect(await request(() => undefined)).toMatchObject({
      outcome: 'open',
      text: 'the answer was lost: no answer within 180 ms (the outcome is open)',
    });
  });

  it('is an error if it had to be refused, if it moves no leader, and if Patroni was never reached', async () => {
    await expect(request(dies, { ...SWITCHOVER, answer: 'refused' })).rejects.toMatchObject({ code: 'ECONNRESET' });
    await expect(request(dies, { operation: 'reload' })).rejects.toMatchObject({ code: 'ECONNRESET' });
    await expect(requestAt(1, SWITCHOVER)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });
});

describe('what Patroni made of an operation', () => {
  it.each([
    [200, 'Successfully switched over to "patroni2"', 'accepted'],
    [202, 'Failover scheduled', 'accepted'],
    [503, 'Switchover status unknown', 'open'],
    [503, 'Switchover failed', 'refused'],
    [412, 'no good candidates have been found', 'refused'],
    [400, 'Switchover could be performed only from a specific leader', null],
    [500, '', null],
  ])('%i %s: %s', (status, body, outcome) => {
    expect(outcomeOf({ status, body })).toBe(outcome);
  });
});
