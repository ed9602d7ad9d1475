import { expect, it } from 'vitest';
import { valueAt } from '../../components/patroni/node-config.js';
import { scalarText } from '../../components/patroni/values.js';
import { DEFAULT_WATCHDOG } from '../add-ons/watchdog.js';
import { readCompose } from '../compose-services.js';
import { isIsolated, type CustomParts } from '../custom-parts.js';
import type { NodeLayout } from '../layout.js';
import { ACCOUNTS, hbaFor, layoutWith } from '../testing/layouts.js';
import { listTopologies, topologyOf } from '../topology.js';
import { interpolate, networkVariables } from './variables.js';

type Stack = CustomParts & { topology?: string };

/** With the short names of compose's variables in place of their values. */
async function variableOf(stack: Stack, service: string, name: string): Promise<string> {
  const { services } = readCompose((await topologyOf({ topology: 'haproxy', ...stack })).composeFile);
  return scalarText(valueAt(services, [service, 'environment', name])).replace(
    /\$\{PATRONI_CHAOS_(?:NET_)?(\w+)\}/g,
    '$1',
  );
}

async function configOf(stack: Stack, node = 'patroni2'): Promise<unknown> {
  return JSON.parse(await variableOf(stack, node, 'CHAOS_ADD_ON_CONFIG'));
}

it.each<[NodeLayout, object]>([
  [
    { cluster: 2, name: 'patroni1' },
    { scope: 'SCOPE-2', name: 'patroni1' },
  ],
  [{ rest: { announces: { host: 'loopback', port: 'rest' } } }, { restapi: { connect_address: '127.0.0.1:8008' } }],
  [{ rest: { listens: ['nobody1'] } }, { restapi: { listen: 'NOBODY1:8008' } }],
  [{ rest: { allowlist: ['proxy'] } }, { restapi: { allowlist: ['GATEWAY', 'HAPROXY/32'] } }],
  [{ rest: { allowsMembers: true } }, { restapi: { allowlist: expect.arrayContaining(['PATRONI1/32']) as unknown } }],
  [
    { postgres: { announces: { host: 'dcs2', port: 'postgres' } } },
    { postgresql: { connect_address: 'PATRONI2:5432' } },
  ],
  [
    { postgres: { announces: { host: 'patroni3', port: 'closed' } } },
    { postgresql: { connect_address: 'PATRONI3:9' } },
  ],
  [{ postgres: { sockets: 'none', usesSocket: true } }, { postgresql: { use_unix_socket: false } }],
  [
    {
      dcs: [
        { host: 'loopback', port: 'dcs' },
        { host: 'nobody2', port: 'dcs' },
      ],
    },
    { etcd3: { hosts: ['etcd2:2379', 'NOBODY2:2379'] } },
  ],
])('translates %j', async (patroni2, wanted) => {
  const layout = { ...layoutWith({ patroni2 }), sharedHosts: [['patroni2', 'dcs2']] };
  expect(await configOf({ layout })).toMatchObject(wanted);
});

it('does not list the members for a Patroni that forgets them without its DCS', async () => {
  const layout = layoutWith({ all: { rest: { allowsMembers: true } } });
  expect(await configOf({ layout, suite: 'bookworm' })).toMatchObject({ restapi: { allowlist: ['GATEWAY'] } });
});

it('adds nothing to pg_hba that a member could use', async () => {
  const layout = layoutWith({ all: { postgres: { hba: hbaFor(['patroni3'], []), usesSocket: true } } });
  expect(valueAt(await configOf({ layout }), ['postgresql', 'pg_hba'])).toEqual([
    'local app postgres peer',
    'host all,replication all GATEWAY/32 md5',
    'host all app all md5',
    'host app all all md5',
    'host replication replicator PATRONI3/32 md5',
  ]);
});

it("gives the founder the stack's superuser, and keeps what differs from it", async () => {
  const accounts = { ...ACCOUNTS, superuser: { user: 'user1', password: 7 } };
  const stack = { firstLeader: 'patroni2', layout: layoutWith({ patroni2: { postgres: { accounts } } }) };
  const logins = async (node: string): Promise<unknown> =>
    valueAt(await configOf(stack, node), ['postgresql', 'authentication']);
  const same = { replication: { username: 'replicator', password: 'REPLICATION_PASSWORD' }, rewind: null };
  expect(await logins('patroni2')).toEqual({
    ...same,
    superuser: { username: 'postgres', password: 'SUPERUSER_PASSWORD' },
  });
  expect(await logins('patroni1')).toEqual({
    ...same,
    superuser: { username: 'user1', password: 'REWIND_PASSWORD-1' },
  });
});

it('has the first node that may lead bootstrap each cluster', async () => {
  const stack = { layout: layoutWith({ patroni3: { cluster: 2 } }), tags: { patroni1: { failover_priority: 0 } } };
  expect((await topologyOf({ topology: 'haproxy', ...stack })).twin?.founders).toEqual(['patroni2', 'patroni3']);
});

it.each([
  ['off', ''],
  ['automatic', ''],
  ['required', 'watchdog\n'],
] as const)('decides on a device for mode %s', async (mode, scripts) => {
  const layout = layoutWith({ all: { watchdog: { mode, safetyMargin: 5 } } });
  expect(await variableOf({ layout, watchdog: DEFAULT_WATCHDOG }, 'patroni1', 'CHAOS_ADD_ONS')).toBe(scripts);
});

it('gives the servers of HAProxy addresses within the subnet', async () => {
  const haproxy = 'listen a\n bind :5000\n option httpchk /primary\n server nobody1 nobody1:5432 check addr patroni1';
  const file = await variableOf({ layout: layoutWith(), haproxy }, 'haproxy', 'CHAOS_OWN_HAPROXY_CFG');
  expect(file).toContain('server nobody1 NOBODY1:5432 check addr PATRONI1');
  const network = { name: 'n', subnet: '192.0.2.0/24', gateway: '192.0.2.1' };
  const variables = networkVariables(await topologyOf({ topology: 'routes' }), network);
  expect(new Set(Object.values(variables)).size).toBe(Object.keys(variables).length);
  expect(interpolate('$${A} ${PATRONI_CHAOS_NET_NOBODY63}', variables)).toMatch(/^\$\{A\} 192\.0\.2\.\d+$/);
});

it.each<[Stack, boolean]>([
  [{ nodes: 2 }, false],
  [{ data: ['1GB'] }, true],
  [{ postgresql: { work_mem: '8MB' } }, false],
  [{ postgresql: { Archive_Command: 'wal-g wal-push %p' } }, true],
  [{ postgresql: { archive_command: 'wal-g wal-push %p' }, isolated: false }, false],
  [{ patroni: { postgresql: { callbacks: { on_role_change: 'curl db.example' } } } }, true],
  [{ patroni: { standby_cluster: { host: 'db.example' } } }, true],
  [{ local: { patroni2: { recovery_conf: { restore_command: 'wal-g wal-fetch %f %p' } } } }, true],
  [{ data: ['1GB'], isolated: false }, false],
  [{ layout: { nodes: {} }, isolated: false }, true],
  [{ changes: [{ at: 'db1.yml:1', was: 'scope', why: 'changed' }] }, true],
  [{ changes: [{ at: 'a.yaml:1', was: 'stack.nodes: 2', why: 'left out' }] }, false],
])('isolates %j: %s', (stack, wanted) => {
  expect(isIsolated(stack)).toBe(wanted);
});

it('starts the program of every service behind the rules, as the user of its image', async () => {
  for (const name of await listTopologies()) {
    const { composeFile, services } = await topologyOf({ topology: name, isolated: true });
    const compose = readCompose(composeFile).services;
    for (const { name: service, role } of services) {
      const command = (compose[service]?.['entrypoint'] as string[]).join(' ');
      expect(command, service).toMatch(/iptables-restore.* \/opt\/\S+\/start$/s);
      expect(command.includes('--reuid=etcd')).toBe(role === 'etcd');
    }
  }
});
