import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { Endpoint } from '../../core/http.js';
import { Gateway } from './gateway.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

const VIP = { host: '10.0.0.100', port: 6000 };

/** A host whose tunnel answers with the host's name, or closes if the host does not reach the address. */
async function host(name: string, reaches = true) {
  const server = createServer((socket) => {
    socket.on('error', () => undefined).on('data', () => (reaches ? socket.write(name) : socket.end()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return { name, tunnel: () => Promise.resolve({ host: '127.0.0.1', port, container: VIP.port }) };
}

async function session(at: Endpoint | null): Promise<{ socket: Socket; through: string }> {
  const socket = connect(at?.host ?? '');
  onTestFinished(() => void socket.destroy());
  socket.write('?');
  return { socket, through: String(await once(socket, 'data')) };
}

it('takes the load off a host before a fault hits it, and never through one that does not reach the address', async () => {
  simulateTime();
  const gateway = new Gateway();
  const port = await gateway.open(VIP, [await host('db2'), await host('far', false), await host('db3')]);
  const { socket, through } = await session(port);
  const ended = once(socket, 'end');
  const admit = await gateway.leave('db2');
  await ended;
  expect([through, (await session(port)).through]).toEqual(['db2', 'db3']);
  expect([gateway.isThrough('db2'), gateway.isThrough('db3')]).toEqual([false, true]);
  await expect(gateway.leave('db3')).rejects.toThrow('reaches 10.0.0.100:6000 only through hosts that the faults hit');
  admit();
  await gateway.leave('db3');
  expect((await session(port)).through).toBe('db2');
});

it('has no port for an address that no host reaches', async () => {
  expect(await new Gateway().open(VIP, [await host('db1', false)])).toBeNull();
});
