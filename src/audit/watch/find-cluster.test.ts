import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { findCluster } from './find-cluster.js';

const MEMBER = { name: 'a', role: 'leader', state: 'running', api_url: 'http://127.0.0.1:1/patroni' };

/** A Patroni with this status and these members; null: it cannot read its DCS, and closes the connection. */
async function patroni(differs: object = {}, members: unknown[] | null = [{ ...MEMBER, port: 5432 }]) {
  const status = { server_version: 170_002, patroni: { version: '4.0.7', scope: 'demo', name: 'a' }, ...differs };
  const server = createServer(({ url, socket }, response) => {
    if (url === '/cluster' && members === null) socket.destroy();
    else response.end(JSON.stringify(url === '/cluster' ? { members } : status));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

it('finds the members of a cluster by one of them', async () => {
  const { scope, members, versions, notes } = await findCluster([await patroni(), { host: '127.0.0.1', port: 1 }]);
  expect([scope, members.map(({ name }) => name), versions.postgresql]).toEqual(['demo', ['a'], '17.2']);
  expect(notes).toEqual([expect.stringMatching(/ECONNREFUSED.*; the others answer/)]);
});

it('asks the next member where one cannot read its DCS, and says what to do where none can', async () => {
  const blind = await patroni({}, null);
  expect((await findCluster([blind, await patroni()])).members).toHaveLength(1);
  await expect(findCluster([blind])).rejects.toMatchObject({
    ...{ code: 'NO_CLUSTER', exitCode: 3, hint: expect.stringContaining('once the DCS answers') as string },
    message: expect.stringContaining(`http://127.0.0.1:${blind.port}/cluster`) as string,
  });
});

it.each([
  ['PATRONI_TOO_OLD', 3, [{ patroni: { version: '1.6.0', scope: 'demo' } }]],
  ['POSTGRESQL_TOO_OLD', 3, [{ server_version: 90_624 }]],
  ['NO_MEMBERS', 3, [{}, []]],
] as const)('refuses a cluster that it cannot watch: %s', async (code, exitCode, [differs, members]) => {
  const rest = await patroni(differs, members && [...members]);
  await expect(findCluster([rest])).rejects.toMatchObject({ code, exitCode, hint: expect.any(String) as string });
});

it('refuses the members of two clusters', async () => {
  const two = [await patroni(), await patroni({ patroni: { version: '4.0.7', scope: 'other' } })];
  await expect(findCluster(two)).rejects.toMatchObject({ code: 'TWO_CLUSTERS', exitCode: 64 });
});
