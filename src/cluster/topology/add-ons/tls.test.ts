import { expect, it } from 'vitest';
import { readCompose } from '../compose-services.js';
import { listTopologies, topologyOf } from '../topology.js';

async function environments(stack: Parameters<typeof topologyOf>[0]): Promise<Record<string, string>> {
  const { services } = readCompose((await topologyOf(stack)).composeFile);
  return Object.fromEntries(Object.entries(services).map(([name, one]) => [name, JSON.stringify(one['environment'])]));
}

it.each([
  ['postgresql', [true, false, false]],
  ['rest', [false, true, false]],
  ['etcd', [false, false, true]],
] as const)('gives TLS to %s alone, also on added nodes', async (part, expected) => {
  const { patroni4, haproxy, etcd5 } = await environments({ topology: 'haproxy', nodes: 4, dcsNodes: 5, tls: [part] });
  expect([patroni4?.includes('hostssl'), haproxy?.includes('check-ssl'), !etcd5?.includes('http://')]).toEqual(
    expected,
  );
});

it.each(await listTopologies())('gives %s all that it can have', async (topology) => {
  const { tls, services } = await topologyOf({ topology, tls: true });
  expect(tls).toEqual(['postgresql', 'rest', ...(services.some(({ role }) => role === 'etcd') ? ['etcd'] : [])]);
});

it("turns the plain checks of a user's haproxy.cfg to TLS, and leaves the others", async () => {
  const text = `listen postgres_rw
    bind *:5000
    option httpchk /primary
    http-check connect port 8008
    server patroni1 patroni1:5432 check # first
listen postgres_ro
    bind *:5001
    option httpchk /replica
    server patroni1 patroni1:5432 check port 8008 check-ssl verify required
`;
  const { haproxy } = await environments({ topology: 'haproxy', haproxy: text, tls: true });
  expect(haproxy).toContain(
    JSON.stringify(text.replace('8008', '8008 ssl').replace('# first', 'check-ssl verify none')),
  );
});
