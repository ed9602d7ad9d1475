import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { dcsOf } from '../../cluster/components/dcs-registry.js';
import { dcsNodesOf } from './dcs-nodes.js';
import { observeLeaderInDcs } from './leader-key.js';

it.each([
  ['watches the leader key in the DCS', 'a', { stopped: 0, asked: 0, notes: 0 }],
  ['asks Patroni where the DCS has no leader key', null, { stopped: 1, asked: 1, notes: 1 }],
])('%s', async (_what, holder, expected) => {
  const seen = { stopped: 0, asked: 0, notes: 0 };
  await observeLeaderInDcs({
    nodes: dcsNodesOf('etcd://127.0.0.1:1'),
    read: () => Promise.resolve([]),
    observeDcs: (record) => {
      if (holder !== null) record({ kind: 'leader-key', t: 0, unc: 0, src: 'test', op: 'put', holder });
      return Promise.resolve({ stop: () => void (seen.stopped += 1) });
    },
    askPatroni: () => {
      seen.asked += 1;
      return { stop: () => undefined };
    },
    record: () => undefined,
    note: () => void (seen.notes += 1),
  });
  expect(seen).toEqual(expected);
});

async function listening(answer: RequestListener) {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return { server, address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

async function closedAddress(): Promise<string> {
  const { server, address } = await listening(() => undefined);
  await once(server.close(), 'close');
  return address;
}

async function notesAt(url: string): Promise<string[]> {
  const keys = { nodes: dcsNodesOf(url), scope: 'demo' };
  const notes: string[] = [];
  const idle = { stop: () => undefined };
  await observeLeaderInDcs({
    nodes: keys.nodes,
    read: (node, timeoutMs) => dcsOf(keys).read(node, keys, timeoutMs),
    observeDcs: () => Promise.resolve(idle),
    askPatroni: () => idle,
    record: () => undefined,
    note: (text) => notes.push(text),
  });
  return notes;
}

it.each([
  ['etcd', 400, 'etcdserver: user name is empty', /user name is empty.*PATRONI_ETCD3_USERNAME/],
  ['consul', 403, 'Permission denied\n', /403: Permission denied\).*token/],
  ['consul', 404, '', /`namespace`, a Citus group, or an ACL/],
  ['zookeeper', 400, '', /cannot read the DCS .*TLS/],
])('says why it asks Patroni where %s answers %i, and another member is down', async (dcs, status, body, why) => {
  const { address } = await listening((_request, response) => response.writeHead(status).end(body));
  expect(await notesAt(`${dcs}://${await closedAddress()},${address}`)).toEqual([expect.stringMatching(why)]);
});

it('ends at a wrong address', async () => {
  await expect(notesAt(`etcd://${await closedAddress()}`)).rejects.toMatchObject({ code: 'DCS_UNREACHABLE' });
});
