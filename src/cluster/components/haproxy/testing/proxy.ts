import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import type { StackNode } from '../../cluster.js';

/** A statistics page that shows one server's states in turn, and then stays with the last. */
export async function proxyWith(states: string[]): Promise<StackNode> {
  const server = createServer((_request, response) => {
    const state = states.length > 1 ? states.shift() : states[0];
    response.end(`# pxname,svname,status,check_status,check_code,type\npostgres_rw,patroni1,${state ?? ''},2\n`);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const ports = ['stats', 'readWrite'].map((name) => [name, { host: '127.0.0.1', port, container: port }] as const);
  return { name: 'haproxy', role: 'haproxy', ref: { via: 'none', id: 'node' }, ip: '', ports: new Map(ports) };
}
