import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../cluster/components/cluster.js';
import { loadEndpoints } from '../../cluster/components/routers.js';
import { parseMap } from '../shared/map-option.js';
import { readVia } from '../shared/via.js';
import { runningHaproxy } from './haproxy-file.js';
import type { Place } from './place.js';
import { routesAmong } from './routes.js';
import { members, portTo, SALT, SUPERUSER, type Behaviour } from './testing/postgres.js';

const VIP = '10.0.0.100';
const BALANCER = '10.0.7.7';

function listen(bind: string, check: string, port = 6432): string {
  const servers = [1, 2, 3].map((n) => `server db${n} 10.0.0.${n}:${port} check port 8008`);
  return [`listen p${bind.split(':')[1]}`, `bind ${bind}`, `option httpchk GET /${check}`, ...servers, ''].join('\n');
}

const ON_VIP = listen(`${VIP}:5000`, 'primary') + listen(`${VIP}:5001`, 'replica');
/** In the order of Pigsty's files. */
const POOLED_LAST =
  listen('*:5436', 'primary', 5432) +
  listen('*:5438', 'replica', 5432) +
  listen('*:5433', 'primary') +
  listen('*:5434', 'replica');
const SERVERS: Record<number, string> = { 5001: 'db2', 5434: 'db2', 5438: 'db2' };

interface Setup {
  cfg?: string;
  /** The hosts that have the virtual IP; null if none has it now. Absent without one. */
  holder?: string | null;
  via?: string[];
  map?: string[];
  /** What differs behind a port; null where it is closed. */
  behind?: Record<number, (Behaviour & { server?: string }) | null>;
}

/** Three members, each with the same HAProxy and a PgBouncer. */
async function find({ cfg, holder, via = [], map = [], behind = {} }: Setup) {
  const open = async (container: number) => {
    const own = behind[container];
    if (own === null) return null;
    return { host: '127.0.0.1', container, port: await portTo(own?.server ?? SERVERS[container] ?? 'db1', own) };
  };
  const places = [1, 2, 3].map((n): Place => {
    const [service, ip] = [`db${n}`, `10.0.0.${n}`];
    const lines = cfg?.split('\n').map((text) => ({ text, at: 'h.cfg' }));
    return {
      ...{ service, ip, ref: { via: 'docker', id: service }, addresses: holder?.includes(service) ? [ip, VIP] : [ip] },
      virtualIps: holder === undefined ? [] : [VIP],
      programs: new Set(cfg ? (['haproxy', 'pgbouncer'] as const) : []),
      ports: (_usual, ofHaproxy) => [...ofHaproxy],
      reach: open,
      readHaproxy: () => Promise.resolve(lines ? runningHaproxy(lines, {}) : null),
    };
  });
  const found = await routesAmong(places, {
    ...readVia(via, { map: parseMap(map) }, { PGPASSWORD: 'of-app' }),
    access: SUPERUSER,
    known: await members(),
    signs: { names: places.map(({ ip }) => ip), foreignPorts: [], hasAllAddresses: true },
    reach: ({ port }) => open(port),
  });
  return { ...found, route: Object.values(found.routes)[0], said: found.routeNotes.join('\n') };
}

describe('a virtual IP', () => {
  it.each<Setup>([
    {},
    { via: [`${VIP}:5000`] },
    { via: ['db1:5000'] },
    { via: ['10.0.0.3:5000', `${VIP}:5001`] },
    { map: [`write=${VIP}`] },
    { map: ['write=db1:5000', 'write=db2:5000', 'read=db3:5001'] },
  ])('is the one way to the HAProxies that are bound to it: %j', async (setup) => {
    const { route, nodes, way, unready, said, ignored } = await find({ cfg: ON_VIP, holder: 'db2', ...setup });
    expect(route).toMatchObject({ write: { address: `${VIP}:5000` }, read: { address: `${VIP}:5001` } });
    expect(nodes.map(({ name }) => name)).toEqual(['db1-haproxy', 'db2-haproxy', 'db3-haproxy']);
    expect(way.virtualIps).toMatchObject([
      { address: VIP, hosts: [{ name: 'db1' }, { name: 'db2' }, { name: 'db3' }] },
    ]);
    expect(said).toContain(`${VIP} is a virtual IP, now on db2`);
    expect([unready, ignored]).toEqual([[], []]);
  });

  it('is said to be on several hosts, where it is', async () => {
    const { said } = await find({ cfg: ON_VIP, holder: 'db1 db3' });
    expect(said).toContain(`${VIP} is a virtual IP, now on db1 and db3 at once`);
  });

  it('goes before the proxies on it, which are named', async () => {
    const { routes, said } = await find({ cfg: POOLED_LAST, holder: 'db1' });
    expect(Object.keys(routes)).toEqual([VIP, 'haproxy']);
    expect(said).toContain(`writes to ${VIP}:5433 and reads from ${VIP}:5434`);
    expect(said).toContain(`it does not write to ${VIP}:5436, db1:5433, db1:5436`);
  });

  it('leads straight to PostgreSQL where it follows the leader without a proxy', async () => {
    const { route, nodes, routes, way } = await find({ holder: 'db1' });
    expect([route?.write.address, nodes]).toEqual([`${VIP}:5432`, []]);
    const { write } = loadEndpoints({ nodes, way, topology: { routes } } as unknown as Cluster);
    expect(write.hosts).toEqual([{ host: '127.0.0.1', port: way.addresses.get(`${VIP}:5432`)?.port, needsTls: false }]);
  });

  it.each<Setup>([
    { holder: null },
    { holder: 'db2', behind: { 5000: null } },
    { holder: 'db2', via: [`${VIP}:5000`], behind: { 5001: null } },
  ])('is waited for while it moves, or a port of it has no server: %j', async (setup) => {
    expect((await find({ cfg: ON_VIP, ...setup })).unready).toEqual([VIP]);
  });
});

describe('a pooler that refuses the superuser', () => {
  const refuses = { refuses: 'postgres' };
  const POOLER = { cfg: ON_VIP, holder: 'db2', behind: { 5000: refuses, 5001: refuses } };
  const REMEDY = `--via postgresql://USER@${VIP}:5000/DATABASE`;

  it('is not waited for, and is named with the remedy', async () => {
    const { route, unready, unmeasured, said, ignored } = await find(POOLER);
    expect([route, unready, unmeasured]).toEqual([undefined, [], expect.arrayContaining([`${VIP}:5000`])]);
    expect(said).toContain(`${VIP}:5000 is not measured, since it refuses postgres (no such user)`);
    expect(said).toContain(REMEDY);
    expect(ignored[0]).toMatchObject({ at: `${VIP}:5000`, was: 'endpoint' });
  });

  it('leaves the direct ports beside it', async () => {
    const { said } = await find({ cfg: POOLED_LAST, holder: 'db1', behind: { 5433: refuses, 5434: refuses } });
    expect(said).toContain(`writes to ${VIP}:5436 and reads from ${VIP}:5438`);
    expect(said).toContain(`${VIP}:5433 is not measured`);
  });

  it('stops a run that names it', async () => {
    await expect(find({ ...POOLER, via: [`${VIP}:5000`] })).rejects.toMatchObject({
      code: 'LOGIN',
      message: `cannot log in as postgres through --via ${VIP}:5000: no such user`,
      hint: expect.stringContaining(REMEDY) as string,
    });
  });

  it.each([`postgresql://app@${VIP}:5000/shop`, 'postgresql://app@/shop'])('takes the role of %s', async (url) => {
    const { route, logins, way } = await find({ ...POOLER, via: [url] });
    expect([route?.write.address, way.role]).toEqual([`${VIP}:5000`, 'app']);
    expect(logins).toMatchObject({
      superuser: { user: 'postgres', password: 'secret', database: 'shop' },
      load: { user: 'app', password: 'of-app', database: 'shop', needsTls: false },
    });
  });

  it('may have its own name for the database', async () => {
    const behind = { 5000: { database: 'shop' }, 5001: { database: 'shop' } };
    const via = [`postgresql://app@${VIP}:5000/shop_rw`, `postgresql://${VIP}:5001/shop_ro`];
    const { route, logins } = await find({ ...POOLER, behind, via });
    expect(route).toMatchObject({ write: { database: 'shop_rw' }, read: { database: 'shop_ro' } });
    expect(logins.superuser.database).toBe('shop');
  });
});

describe('an address on no known host', () => {
  it.each<[Behaviour['asks'], string]>([
    ['password', `${BALANCER}:6000`],
    [{ salt: 'b3RoZXI=' }, `${BALANCER}:6000`],
    ['password', `postgresql://postgres@${BALANCER}:6000/postgres`],
  ])("gets nothing of a superuser's password if it asks by %j: %s", async (asks, via) => {
    const heard: string[] = [];
    const behind = { 6000: { ...(asks && { asks }), hears: (text: string) => void heard.push(text) } };
    await expect(find({ via: [via], behind })).rejects.toThrow('got no password of the superuser postgres');
    expect(heard.filter((text) => /secret|of-app|,p=/.test(text))).toEqual([]);
  });

  it("carries the superuser's load once it has shown the salt of this cluster's password", async () => {
    const { route, nodes } = await find({ via: [`${BALANCER}:6000`], behind: { 6000: { asks: { salt: SALT } } } });
    expect([route?.write.address, route?.read.address, nodes]).toEqual([`${BALANCER}:6000`, `${BALANCER}:6000`, []]);
  });

  it("carries an ordinary role's load, unless it leads to another cluster", async () => {
    const via = [`postgresql://app@${BALANCER}:6000/shop`];
    expect((await find({ via, behind: { 6000: { asks: 'password' } } })).route?.write.address).toBe(`${BALANCER}:6000`);
    await expect(find({ via, behind: { 6000: { server: 'orders1' } } })).rejects.toThrow('leads to another cluster');
  });

  it('is named if it does not answer', async () => {
    await expect(find({ via: [`${BALANCER}:6000`], behind: { 6000: null } })).rejects.toThrow(
      `expected a connection to PostgreSQL in --via ${BALANCER}:6000, got none`,
    );
  });
});
