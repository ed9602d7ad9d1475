import { describe, expect, it } from 'vitest';
import { namesBeside } from '../../components/shared-hosts.js';
import { routeProblems } from '../../components/topology-routes.js';
import { readCompose } from '../compose-services.js';
import { topologyOf } from '../topology.js';
import type { Program } from './program.js';

const NODES = ['patroni1', 'patroni2', 'patroni3'];
const PROXIES = ['proxy1', 'proxy2'];

const on = (hosts: string[], program: Program['program'], file?: string): Program[] =>
  hosts.map((host) => ({ program, host, ...(file !== undefined && { file }) }));
const keepalived = (hosts: string[]) =>
  on(hosts, 'keepalived', 'vrrp_instance a {\n  interface eth0\n  virtual_ipaddress {\n    vip1.twin\n  }\n}\n');
const vipManager = on(NODES, 'vip-manager', 'ip: vip1.twin\n');
const pooler = (hosts: string[], to: string) =>
  on(hosts, 'pgbouncer', `[databases]\napp = ${to}\n[pgbouncer]\nlisten_addr = *\nlisten_port = 6432\n`);
const beside = pooler(NODES, 'host=127.0.0.1 port=5432');

const haproxy = (port: number, bind = '*') =>
  `listen postgres_rw\n  bind ${bind}:5000\n  mode tcp\n  option httpchk GET /primary\n` +
  NODES.map((node) => `  server ${node} ${node}:${port} check port 8008\n`).join('');

const twinOf = (programs: Program[], more = {}) => topologyOf({ topology: 'haproxy', programs, ...more });

describe("a twin with the user's programs", () => {
  it.each<[string, Program[], number | undefined, string, string | undefined, boolean]>([
    ['no proxy', [], undefined, 'libpq', undefined, false],
    ['PgBouncer alone on each node', beside, undefined, 'libpq', undefined, false],
    ['one HAProxy', on(['proxy1'], 'haproxy'), 5432, 'haproxy', 'haproxy', false],
    [
      'HAProxy before PgBouncer',
      [...on(['proxy1'], 'haproxy'), ...beside],
      6432,
      'haproxy-pgbouncer',
      'haproxy',
      false,
    ],
    ['HAProxy past PgBouncer', [...on(['proxy1'], 'haproxy'), ...beside], 5432, 'haproxy', 'haproxy', false],
    ['keepalived on the nodes', keepalived(NODES), undefined, 'keepalived-leader', undefined, true],
    ['vip-manager', vipManager, undefined, 'vip-manager', undefined, true],
    ['vip-manager and PgBouncer', [...vipManager, ...beside], undefined, 'vip-manager-pgbouncer', undefined, true],
    ['a pair of proxies', [...on(PROXIES, 'haproxy'), ...keepalived(PROXIES)], 5432, 'keepalived', 'haproxy1', true],
    [
      'everything on each node',
      [...on(NODES, 'haproxy'), ...vipManager, ...beside],
      6432,
      'vip-manager-haproxy-pgbouncer',
      'haproxy1',
      true,
    ],
    [
      'PgBouncer at the address, before HAProxy',
      [...on(PROXIES, 'haproxy'), ...keepalived(PROXIES), ...pooler(PROXIES, 'host=proxy1.twin port=5000')],
      5432,
      'pgbouncer-haproxy',
      'pgbouncer1',
      true,
    ],
    [
      'PgBouncer before the address',
      [...vipManager, ...pooler(['proxy1'], 'host=vip1.twin port=5432')],
      undefined,
      'pgbouncer-address',
      'pgbouncer',
      false,
    ],
    ['a fixed PgBouncer', pooler(['proxy1'], 'host=patroni1.twin'), undefined, 'pgbouncer-hosts', 'pgbouncer', false],
  ])('takes the way of %s', async (_name, programs, port, router, service, isAtAddress) => {
    const { routes, services } = await twinOf(programs, port && { haproxy: haproxy(port) });
    const [first] = Object.values(routes);
    expect([first?.router, first?.service, first?.vip !== undefined]).toEqual([router, service, isAtAddress]);
    expect(routeProblems(routes, services)).toEqual([]);
    const count = (all: { program?: string; role?: string }[]) =>
      all.filter(({ program, role }) => (program ?? role) === 'haproxy').length;
    expect(count(services)).toBe(count(programs));
  });

  it('lets each proxy fail with its host, and with what else runs there', async () => {
    const layout = { nodes: {}, sharedHosts: [['patroni1', 'dcs1']] };
    const { services } = await twinOf([...on(['dcs1', 'patroni2', 'dcs3'], 'haproxy')], { layout });
    expect(['haproxy1', 'haproxy2', 'haproxy3'].map((name) => namesBeside(services, name))).toEqual([
      ['etcd1', 'patroni1'],
      ['patroni2'],
      ['etcd3'],
    ]);
  });

  it('lets HAProxy bind the virtual IP before its host has it', async () => {
    const programs = [...on(PROXIES, 'haproxy'), ...keepalived(PROXIES)];
    const { composeFile } = await twinOf(programs, { haproxy: haproxy(5432, 'vip1.twin') });
    expect(readCompose(composeFile).services['haproxy2']).toMatchObject({
      environment: { CHAOS_OWN_HAPROXY_CFG: expect.stringContaining('bind ${PATRONI_CHAOS_NET_VIP1}:5000') as string },
      sysctls: { 'net.ipv4.ip_nonlocal_bind': '1' },
    });
  });

  it('refuses a node that the stack lacks', async () => {
    await expect(twinOf(keepalived(['patroni4']))).rejects.toThrow('as the host of a program, got patroni4');
  });
});
