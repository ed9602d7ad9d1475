import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, it, vi } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { Engine } from '../../infra/docker/engine.js';
import { runCommand } from '../../infra/docker/exec.js';
import { awaitReachable } from './unreachable.js';

vi.mock(import('../../infra/docker/exec.js'), async (original) => ({ ...(await original()), runCommand: vi.fn() }));
vi.mock(import('../../core/wait.js'), async (original) => ({ ...(await original()), sleep: () => Promise.resolve() }));

const ENGINE = { isLocal: false, isSibling: true, host: '127.0.0.1' } as Engine;
const { signal } = new AbortController();
const inside = (exitCode: number) => ({ exitCode, stdout: '', stderr: '' });

async function memberAtClosedPort() {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  const ports = new Map([['rest', { host: '127.0.0.1', port, container: 8008 }]]);
  const member = { name: 'patroni1', ip: '172.19.0.2', ref: { via: 'docker', id: 'c1' }, ports };
  return { member: member as unknown as StackNode, server, port };
}

it('blames the network when Patroni listens inside its container only', async () => {
  const { member, port } = await memberAtClosedPort();
  vi.mocked(runCommand).mockResolvedValue(inside(0));
  await expect(awaitReachable(ENGINE, member, signal)).rejects.toMatchObject({
    code: 'STACK_UNREACHABLE',
    message: `patroni1 is running, but patroni-chaos cannot reach it at 127.0.0.1:${port} (ECONNREFUSED)`,
  });
});

it('waits for a Patroni that starts slowly', async () => {
  const { member, server, port } = await memberAtClosedPort();
  let looks = 0;
  vi.mocked(runCommand).mockImplementation(async () => {
    if (++looks < 10) return inside(1);
    await once(server.listen(port, '127.0.0.1'), 'listening');
    return inside(0);
  });
  await awaitReachable(ENGINE, member, signal).finally(() => server.close());
  expect(looks).toBe(10);
});
