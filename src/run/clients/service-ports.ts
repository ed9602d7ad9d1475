import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { isSocketPath } from '../../core/http.js';
import type { RouteHost } from '../../core/route-endpoint.js';
import type { RunState } from '../run-state.js';

/**
 * Returns hosts that a service on this machine can connect to. Our tunnels are private sockets, which not every driver
 * can use. So each gets a port of the loopback until the run ends, after a warning.
 */
export async function openPorts(run: RunState, name: string, hosts: readonly RouteHost[]): Promise<RouteHost[]> {
  if (hosts.some(({ host }) => isSocketPath(host)))
    run.options.warn?.(
      `Opening a port on 127.0.0.1 that leads to your PostgreSQL, for the service ${name}. Until the run ends, ` +
        'every user of this machine can reach it, and pg_hba.conf takes them for one of your hosts or pods.',
    );
  return Promise.all(
    hosts.map(async (one) => (isSocketPath(one.host) ? { ...one, ...(await openPort(run, one.host)) } : one)),
  );
}

async function openPort({ cleanup }: RunState, path: string): Promise<RouteHost> {
  const clients = new Set<Socket>();
  const listener = createServer({ noDelay: true }, (client) => {
    const server = connect(path).on('error', () => client.destroy());
    clients.add(client.on('error', () => server.destroy()));
    client.once('close', () => clients.delete(client) && server.destroy());
    client.pipe(server).pipe(client);
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  cleanup.add('the port of a service', () => {
    listener.close();
    for (const client of clients) client.destroy();
  });
  return { host: '127.0.0.1', port: (listener.address() as AddressInfo).port };
}
