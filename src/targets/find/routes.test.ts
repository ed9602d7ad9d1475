import { describe, expect, it } from 'vitest';
import { loadEndpoints } from '../../cluster/components/routers.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import { members, portTo, SUPERUSER as ACCESS } from './testing/postgres.js';
import type { ProjectContainer } from '../compose/containers.js';
import { runningHaproxy } from './haproxy-file.js';
import { parseMap } from '../shared/map-option.js';
import type { Place } from './place.js';
import { findRoutes } from '../compose/places.js';
import { routesAmong } from './routes.js';
import { container, ENGINE, hostOf } from '../compose/testing/project.js';

/** A service that leads to a primary or a replica. */
async function proxyTo(service: string, leadsTo: 'primary' | 'replica') {
  const port = await portTo(leadsTo === 'primary' ? 'db1' : 'db2');
  return { port, container: container(service, { ports: { 6000: port } }) };
}

/** Where the load goes on the first route that is found. */
async function endpointsOf(containers: readonly ProjectContainer[], map: readonly string[]) {
  const running = containers.map((one) => hostOf(one));
  const { nodes, routes } = await findRoutes(ENGINE, running, {
    map: parseMap(map),
    access: ACCESS,
    known: await members(),
  });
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
  const running = [hostOf(lb, 'haproxy')];
  const { ignored } = await findRoutes(ENGINE, running, { map: [], access: ACCESS, known: await members() });
  expect(ignored).toEqual([
    { at: 'lb', was: 'HAProxy', why: 'in force, but its file is not read', kind: 'equivalent' },
  ]);
});

it('names a proxy that leads nowhere yet, but no pooler beside a replica and no other service', async () => {
  const { container: ready } = await proxyTo('ready', 'primary');
  const running = [
    hostOf(ready, 'haproxy'),
    hostOf(container('late'), 'haproxy'),
    hostOf(container('db2'), 'pgbouncer'),
    hostOf(container('web')),
  ];
  const known = await members();
  const unreadyWith = async (map: string[]) =>
    (await findRoutes(ENGINE, running, { map: parseMap(map), access: ACCESS, known })).unready;
  expect(await unreadyWith([])).toEqual(['late']);
  expect(await unreadyWith(['write=ready'])).toEqual([]);
});

/** A host's HAProxy file, whether it has a PgBouncer, and the server behind each of its ports. */
interface HostSetup {
  cfg?: string | undefined;
  pooler?: boolean;
  ports: Record<number, string>;
}

function listen(port: number, check: string, { network = '10.0.0', name = 'db', inter = '1s' } = {}): string {
  const servers = [1, 2, 3].map((n) => `server ${name}${n} ${network}.${n}:5432 check port 8008 inter ${inter}`);
  return [`listen p${port}`, `bind *:${port}`, `option httpchk GET /${check}`, ...servers, ''].join('\n');
}

const OURS = listen(5000, 'primary') + listen(5001, 'replica');
const PROXY = { cfg: OURS, ports: { 5000: 'db1', 5001: 'db2' } };
const withPooler = (name: string, { cfg, ports }: HostSetup = { ports: {} }): HostSetup => ({
  cfg,
  pooler: true,
  ports: { ...ports, 6432: name },
});

/** `logins` gets each port at which a session was opened. */
async function onHosts(hosts: Record<string, HostSetup>, map: string[] = [], logins: number[] = []) {
  const places = Object.entries(hosts).map(([service, { cfg, pooler, ports }]): Place => {
    const lines = cfg?.split('\n').map((text, index) => ({ text, at: `h.cfg:${index + 1}` }));
    return {
      ...{ service, ref: { via: 'docker', id: service }, ip: '' },
      programs: new Set([...(cfg ? ['haproxy' as const] : []), ...(pooler ? ['pgbouncer' as const] : [])]),
      ports: (_usual, ofHaproxy) => (ofHaproxy.length > 0 ? [...ofHaproxy] : Object.keys(ports).map(Number)),
      reach: async (container) => {
        const server = ports[container];
        if (server === undefined) return null;
        return {
          host: '127.0.0.1',
          container,
          port: await portTo(server, { onSession: () => logins.push(container) }),
        };
      },
      readHaproxy: () => Promise.resolve(lines ? runningHaproxy(lines, {}) : null),
    };
  });
  const names = [1, 2, 3].flatMap((node) => [`db${node}`, `10.0.0.${node}`]);
  const signs = { names, foreignPorts: [], hasAllAddresses: true };
  const found = await routesAmong(places, { map: parseMap(map), access: ACCESS, known: await members(), signs });
  const cluster = { nodes: found.nodes, topology: { routes: found.routes } } as unknown as Cluster;
  const portsOf = (use: 'write' | 'read'): string[] =>
    loadEndpoints(cluster)[use].hosts.flatMap(({ port }) =>
      found.nodes.flatMap(({ name, ports }) => {
        const own = [...ports.values()].find((one) => one.port === port);
        return own ? `${name}:${own.container}` : [];
      }),
    );
  const hasRoute = Object.keys(found.routes).length > 0;
  return { ...found, write: hasRoute ? portsOf('write') : [], read: hasRoute ? portsOf('read') : [] };
}

describe('proxies on the hosts of members', () => {
  const BOTH = Object.fromEntries(['db1', 'db2', 'db3'].map((name) => [name, withPooler(name, PROXY)]));

  it('carry the load through the one mapped port, and the others are named', async () => {
    const { write, read, settings, routeNotes } = await onHosts(BOTH, ['write=db1:6432']);
    expect([write, read]).toEqual([['db1-pgbouncer:6432'], ['db1-pgbouncer:6432']]);
    expect(settings).toEqual({});
    expect(routeNotes[1]).toContain('HAProxy on db1, HAProxy on db2, PgBouncer on db2, HAProxy on db3, PgBouncer on');
  });

  it('have the settings of the mapped port, not of the first', async () => {
    const cfg = listen(5436, 'primary') + listen(5433, 'primary', { inter: '7s' });
    const found = await onHosts({ db2: { cfg, ports: { 5436: 'db1', 5433: 'db1' } } }, ['write=db2:5433']);
    expect(found).toMatchObject({ write: ['db2-haproxy:5433'], settings: { haproxyInter: '7s' } });
  });

  it.each([
    [{ db1: PROXY }, ['db1-haproxy:5000']],
    [{ db1: withPooler('db1'), db2: PROXY, db3: PROXY }, ['db2-haproxy:5000', 'db3-haproxy:5000']],
    [{ db1: withPooler('db1'), db2: withPooler('db2'), db3: withPooler('db3') }, []],
  ])('carry it on only some members too, if they follow the leader: %#', async (hosts, expected) => {
    expect((await onHosts(hosts)).write).toEqual(expected);
  });

  it.each([
    [
      ['write=db3:5000', 'write=db2:5000', 'read=db2:5001'],
      ['db3-haproxy:5000', 'db2-haproxy:5000'],
      ['db2-haproxy:5001'],
    ],
    [
      ['write=lb', 'write=db2'],
      ['lb:5000', 'db2-haproxy:5000'],
      ['lb:5001', 'db2-haproxy:5001'],
    ],
    [['read=db2:5001'], ['db2-haproxy:5000'], ['db2-haproxy:5001']],
    [['write=db2:5000', 'read=db3:6432'], ['db2-haproxy:5000'], ['db3-pgbouncer:6432']],
  ])('honour each word of %j', async (map, write, read) => {
    expect(await onHosts({ ...BOTH, lb: PROXY }, map)).toMatchObject({ write, read });
  });

  it.each([
    [['write=db1:5009'], 'in --map write=db1:5009, got none: it is not open'],
    [['write=db1:5000', 'read=db1:5009'], 'in --map read=db1:5009, got none'],
    [['write=db2:6432'], 'got only replicas behind db2:6432'],
    [['write=db1:5432'], 'expected the port of a proxy in --map write=db1:5432'],
    [['write=db1:5000', 'write=db1:6432'], 'expected one port of db1 for write'],
    [['write=stopped'], 'got a service that does not run'],
  ])('stop the run where %j cannot be honoured', async (map, text) => {
    await expect(onHosts(BOTH, map)).rejects.toThrow(text);
  });
});

describe('an HAProxy that several clusters share', () => {
  const ports = { 4000: 'orders1', 5000: 'db1', 5001: 'db2' };
  const orders = (name: string): string => listen(4000, 'primary', { network: '10.0.9', name, inter: '9s' });

  it.each(['orders', 'db'])('gives the other one no login and no load; its servers are %s1 …', async (name) => {
    const logins: number[] = [];
    const hosts = { lb: { cfg: orders(name) + OURS, ports } };
    expect(await onHosts(hosts, [], logins)).toMatchObject({ write: ['lb:5000'], settings: { haproxyInter: '1s' } });
    await expect(onHosts(hosts, ['write=lb:4000'], logins)).rejects.toThrow('got one that leads to another cluster');
    expect((await onHosts({ lb: { cfg: orders(name), ports: { 4000: 'orders1' } } }, [], logins)).write).toEqual([]);
    expect(logins.toSorted()).toEqual([5000, 5001]);
  });

  it('is told by the server that answers, where its file does not tell', async () => {
    const hosts = { lb: { pooler: true, ports: { 6432: 'orders1' } } };
    expect(await onHosts(hosts)).toMatchObject({ write: [], ignored: [{ at: 'lb', was: 'PgBouncer' }] });
    await expect(onHosts(hosts, ['write=lb:6432'])).rejects.toMatchObject({ code: 'MAP' });
  });
});
