import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { DCS } from '../../cluster/components/dcs-registry.js';
import type { Patroni } from '../inspect/patroni.js';
import type { Host } from '../inspect/connect.js';
import { findDcs } from './dcs.js';

interface Etcd {
  /** Its login may read only the cluster's prefix. */
  isLimited?: boolean;
  /** The root folder of API 2, which is off without one. */
  api2?: object;
  members?: string[];
}

/** Finds the DCS of the cluster `staging`, whose one named host has the address 192.0.2.1. */
async function find({ isLimited, api2, members = ['192.0.2.1'] }: Etcd, foreign: object[] = []) {
  const leader = { key: btoa('/service/staging/leader'), mod_revision: 1 };
  const answer = (path = '', body = ''): [number, unknown] => {
    if (path === '/metrics') return [200, 'etcd_server_has_leader 1\netcd_server_is_leader 1\n'];
    if (path.startsWith('/v2/')) return api2 ? [200, { node: api2 }] : [404, '404 page not found'];
    if (isLimited && (body.includes('keys_only') || path.endsWith('/status'))) return [403, 'permission denied'];
    return [200, { header: { cluster_id: '1', revision: 1 }, kvs: [leader] }];
  };
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const [status, said] = answer(request.url, body);
      return response.writeHead(status).end(typeof said === 'string' ? said : JSON.stringify(said));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const stdout = JSON.stringify({ members: members.map((one) => ({ clientURLs: [`http://${one}:2379`] })) });
  const host = {
    ...{ name: 'db1', addresses: ['192.0.2.1'], login: { serverAddress: '192.0.2.1' } },
    programs: [{ name: 'etcd', listens: [{ address: '*', port: 2379 }] }],
    remote: { exec: () => Promise.resolve({ exitCode: 0, stdout }) },
    reach: () => Promise.resolve({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }),
  } as unknown as Host;
  const patroni = (values: object) => ({ host, program: { executable: 'python3' }, values }) as unknown as Patroni;
  const own = patroni({ etcd3: { hosts: '192.0.2.1:2379' } });
  return findDcs([host], own, { scope: 'staging' }, { own: [own], foreign: foreign.map(patroni) });
}

it('finds no other user in a DCS that has none', async () => {
  expect(await find({})).toMatchObject({ members: [{}], others: [], whyUnlisted: undefined });
});

it("finds a neighbour in etcd's API 2", async () => {
  const orders = { key: '/service/orders', dir: true, nodes: [{ key: '/service/orders/leader' }] };
  const api2 = { dir: true, nodes: [{ key: '/service', dir: true, nodes: [orders] }] };
  expect((await find({ api2 })).others).toEqual(['orders']);
});

it('finds a neighbour by its configuration, and passes over one with another DCS', async () => {
  const foreign = [
    { scope: 'orders', etcd: { host: '127.0.0.1:2379' } },
    { scope: 'billing', etcd3: { hosts: ['192.0.2.77:2379'] } },
    { scope: 'shop', consul: { host: '127.0.0.1:8500' } },
  ];
  expect((await find({}, foreign)).others).toEqual(['orders']);
});

it('with a limited login, says why the users are unknown, and still finds the leader', async () => {
  const { members, whyUnlisted } = await find({ isLimited: true });
  expect(whyUnlisted).toMatch(/could not be listed.*permission denied/);
  expect(await Promise.all(members.map(({ node }) => DCS.etcd.leads(node)))).toEqual([true]);
});

it('names the hosts of the DCS that are missing', async () => {
  const { members, whyNoMembers } = await find({ members: ['192.0.2.1', '192.0.2.2', '192.0.2.3'] });
  expect(members).toEqual([]);
  expect(whyNoMembers).toContain('192.0.2.2, 192.0.2.3, which --ssh does not name');
});
