import { expect, it } from 'vitest';
import { loadEndpoints } from '../components/routers.js';
import type { Cluster } from '../components/cluster.js';
import { dataRow, message, READY, scriptedServer } from '../workload/testing/scripted-server.js';
import type { ProjectContainer } from './containers.js';
import { parseMap } from './map-option.js';
import type { ContainerPrograms } from './members.js';
import { findRoutes } from './routes.js';
import { container, ENGINE } from './testing/project.js';

const ACCESS = { user: 'postgres', password: undefined, database: 'postgres', needsTls: false };

/** A column of PostgreSQL's type boolean. */
function booleanColumn(name: string): Buffer {
  const facts = Buffer.alloc(18);
  facts.writeInt32BE(16, 6);
  return Buffer.concat([Buffer.from(`${name}\0`), facts]);
}

/** A service that leads to a primary or a replica. */
async function proxyTo(service: string, leadsTo: 'primary' | 'replica') {
  const answer = Buffer.concat([
    message('T', Buffer.from([0, 2]), booleanColumn('inRecovery'), booleanColumn('isSuperuser')),
    dataRow(leadsTo === 'replica' ? 't' : 'f', 't'),
    message('C', 'SELECT 1\0'),
    READY,
  ]);
  const { port } = await scriptedServer((received, socket) => {
    if (received.toString('latin1', 0, 1) === 'Q') socket.write(answer);
  });
  return { port, container: container(service, { ports: { 6000: port } }) };
}

/** Where the load goes on the first route that is found. */
async function endpointsOf(containers: readonly ProjectContainer[], map: readonly string[]) {
  const running = containers.map((one): ContainerPrograms => ({ container: one, programs: new Map() }));
  const { nodes, routes } = await findRoutes(ENGINE, running, { map: parseMap(map), access: ACCESS, known: [] });
  const { write, read } = loadEndpoints({ nodes, topology: { routes } } as unknown as Cluster);
  return [write, read].map(({ hosts }) => hosts.map(({ port }) => port));
}

it.each(['primary', 'replica'] as const)('writes go through one service and reads through another (%s)', async (to) => {
  const [ro, rw] = [await proxyTo('ro', to), await proxyTo('rw', 'primary')];
  const both = [ro.container, rw.container];
  const expected = [[rw.port], [ro.port]];
  expect(await endpointsOf(both, ['write=rw:6000', 'read=ro:6000'])).toEqual(expected);
  expect(await endpointsOf(both, ['write=rw', 'read=ro'])).toEqual(expected);
  expect(await endpointsOf(both, ['write=rw'])).toEqual([[rw.port], [rw.port]]);
});

it.each(['write', 'read'])('waits for the service that is named for %s', async (what) => {
  const { container: other } = await proxyTo('other', 'primary');
  const map = [`${what}=late`, `${what === 'read' ? 'write' : 'read'}=other`];
  await expect(endpointsOf([container('late'), other], map)).rejects.toThrow(
    `expected a proxy to PostgreSQL in late (--map ${what}=), got none`,
  );
});

it('says that the file of an HAProxy could not be read', async () => {
  const { container: lb } = await proxyTo('lb', 'primary');
  const running: ContainerPrograms[] = [{ container: lb, programs: new Map([['haproxy', 'haproxy']]) }];
  const { ignored } = await findRoutes(ENGINE, running, { map: [], access: ACCESS, known: [] });
  expect(ignored).toEqual([{ at: 'lb', was: 'HAProxy', why: 'in force, but its file is not read' }]);
});

it('names a proxy that leads nowhere yet, but no pooler beside a replica and no other service', async () => {
  const { container: ready } = await proxyTo('ready', 'primary');
  const running: ContainerPrograms[] = [
    { container: ready, programs: new Map([['haproxy', 'haproxy']]) },
    { container: container('late'), programs: new Map([['haproxy', 'haproxy']]) },
    { container: container('db'), programs: new Map([['pgbouncer', 'pgbouncer']]) },
    { container: container('web'), programs: new Map() },
  ];
  const known = [
    { name: 'db', role: 'patroni' as const, ref: { via: 'docker' as const, id: 'db' }, ip: '', ports: new Map() },
  ];
  const unreadyWith = async (map: string[]) =>
    (await findRoutes(ENGINE, running, { map: parseMap(map), access: ACCESS, known })).unready;
  expect(await unreadyWith([])).toEqual(['late']);
  expect(await unreadyWith(['write=ready'])).toEqual([]);
});
