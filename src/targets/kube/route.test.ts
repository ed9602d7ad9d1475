import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, it } from 'vitest';
import type { Pod } from '../../infra/remote/kube/pod.js';
import { LoadLogin } from '../find/load-login.js';
import { members, portTo, SUPERUSER, type Behaviour } from '../find/testing/postgres.js';
import { readVia } from '../shared/via.js';
import { findRoute } from './route.js';
import type { Service } from './services.js';
import { newPrivateSocket } from '../../infra/remote/private-socket.js';

const pod = (role: string) =>
  ({ metadata: { labels: { cluster: 'c', role } }, spec: { containers: [] } }) as unknown as Pod;
const service = (
  name: string,
  selector: Record<string, string>,
  ports: Service['spec']['ports'] = [{ port: 5432 }],
): Service => ({
  metadata: { name },
  spec: { clusterIP: `ip-${name}`, selector, ports },
});
const SERVICES = [
  service('c', { cluster: 'c', role: 'master' }, [{ port: 5432 }, { port: 6432, name: 'pgbouncer' }]),
  service('c-config', { cluster: 'c' }, [{ port: 8008 }]),
  service('c-stats', { cluster: 'c' }, [{ port: 9187, name: 'pg-exporter' }]),
  service('c-repl', { cluster: 'c', role: 'replica' }),
  service('c-pooler', { cluster: 'c', application: 'pooler' }),
  service('d-pooler', { cluster: 'd', application: 'pooler' }),
];
const routing = {
  ...{ leader: pod('master'), replicas: [pod('replica')], strangers: [], roleLabels: ['role'] },
  ...{ leaderEndpoints: undefined, postgresPort: 5432, restPort: 8008, namespace: 'shop', names: ['c'] },
};
const BEHIND: Record<string, [server: string, Behaviour?]> = {
  'ip-c-repl': ['db2'],
  'ip-c-pooler': ['db1', { refuses: 'postgres' }],
  'ip-d-pooler': ['d1', { asks: 'password' }],
};
const open = (address: string): Promise<number> => portTo(...(BEHIND[address] ?? ['db1']));

async function openSocketTo(port: number): Promise<string> {
  const path = await newPrivateSocket();
  const server = createServer((client) => {
    const far = connect(port, '127.0.0.1').on('error', () => client.destroy());
    client
      .on('error', () => far.destroy())
      .pipe(far)
      .pipe(client);
  });
  await once(server.listen(path).unref(), 'listening');
  return path;
}

async function find(via: string[], { isOpenToMembers = true } = {}) {
  const given = readVia(via, { map: [] }, { PGPASSWORD: 'of-app' });
  const tunnel = async ({ address, port }: { address: string; port: number }) => ({
    ...{ host: '127.0.0.1', container: port },
    port: isOpenToMembers ? await open(address) : await portTo('', { isClosed: true }),
  });
  return findRoute(SERVICES, {
    ...{
      routing,
      map: given.map,
      members: [{ tunnel }],
      access: { namespace: 'shop', kubeconfig: '' },
      tunnel: async (address) => openSocketTo(await open(address)),
    },
    login: await LoadLogin.on(await members(), SUPERUSER, given),
  });
}

it('names the other ports at which applications may connect, also of the same Service', async () => {
  expect((await find([])).routeNotes).toEqual([
    'the load writes to c:5432 and reads from c-repl:5432, as postgres in the database postgres, without TLS',
    'it does not connect to c:6432, c-pooler:5432; --via SERVICE:PORT chooses the route',
  ]);
});

it('says while it only reads that a pooler refuses the superuser, and what to do', async () => {
  await expect(find(['c-pooler:5432'])).rejects.toMatchObject({
    message: 'cannot log in as postgres through --via c-pooler:5432: no such user',
    hint: expect.stringContaining('--via postgresql://USER@c-pooler:5432/DATABASE') as string,
  });
});

it.each([
  ['c-pooler', 'c-pooler'],
  ['c-pooler.shop.svc.cluster.local', 'c-pooler'],
  ['db.example.test', 'db.example.test'],
])("writes through %s with the applications' role", async (host, name) => {
  const { route, logins, nodes, check } = await find([`postgresql://app@${host}:5432/orders`]);
  expect(route).toMatchObject({ service: name, standbys: ['c-repl'] });
  expect(logins).toMatchObject({ role: 'app', superuser: { database: 'orders' } });
  await check();
  expect(nodes[0]?.ports.get('write')?.needsTls).toBe(false);
});

it.each([
  ['d-pooler:5432', 'got no password of the superuser'],
  ['postgresql://app@d-pooler:5432/orders', 'leads to another cluster'],
  ['c-pooler:6432', 'expected a port of c-pooler (5432) in --via, got 6432'],
  ['c-poler:5432', 'expected a Service in --via, got c-poler'],
])('refuses --via %s', async (via, text) => {
  await expect(find([via])).rejects.toThrow(text);
});

it('leaves a Service that no member reaches to the pod of the load', async () => {
  const { routeNotes, check } = await find(['postgresql://app@d-pooler:5432/orders'], { isOpenToMembers: false });
  expect(routeNotes).toContain("d-pooler:5432 answers no member's pod; the pod of the load tries it before any write");
  await expect(check()).rejects.toThrow('leads to another cluster');
});
