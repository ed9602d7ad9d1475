import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { NodeRole, StackNode } from '../../cluster/components/cluster.js';
import { haproxyRouter } from '../../cluster/components/haproxy/router.js';
import { resolveTarget, type ResolveContext } from './resolve.js';
import { SELECTORS } from './selectors.js';
import { FakeEngine } from './testing/fake-engine.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

/** The answers of the members and etcd. Tests change them. */
let members: { name: string; role: string; state: string; lag?: number | string; timeline?: number }[];
/** A member that answers with what it knew before. */
let cutOff: { node: string; members: typeof members } | null;
/** Without its DCS, Patroni answers only about its own node. */
let lacksDcs: boolean;
let etcdLeaders: string[];
let readers: string[];
let servers: Server[];
let nodes: StackNode[];

beforeEach(async () => {
  members = [
    { name: 'patroni1', role: 'leader', state: 'running' },
    { name: 'patroni2', role: 'sync_standby', state: 'streaming', lag: 0 },
    { name: 'patroni3', role: 'replica', state: 'streaming', lag: 10 },
  ];
  cutOff = null;
  lacksDcs = false;
  etcdLeaders = ['etcd2'];
  readers = ['patroni2', 'patroni3'];
  if (haproxyRouter.program)
    vi.spyOn(haproxyRouter.program, 'routedTo').mockImplementation(() =>
      Promise.resolve({ writes: [], reads: readers }),
    );
  servers = [];
  const names = ['patroni1', 'patroni2', 'patroni3', 'etcd1', 'etcd2', 'etcd3', 'haproxy'];
  nodes = await Promise.all(names.map(nodeNamed));
});
afterEach(() => {
  for (const server of servers) server.close();
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

async function nodeNamed(name: string, index: number): Promise<StackNode> {
  const server = createServer((_request, response) => response.end(JSON.stringify(answerOf(name))));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, container: 1 };
  const role = name.replace(/\d+$/, '') as NodeRole;
  const ports = new Map(['rest', 'client'].map((port) => [port, endpoint]));
  return { name, role, ref: { via: 'docker', id: name }, ip: `10.0.0.${index + 2}`, ports };
}

function answerOf(name: string): object {
  if (lacksDcs && name.startsWith('patroni'))
    return {
      state: 'running',
      role: name === 'patroni1' ? 'primary' : 'replica',
      patroni: { version: '4.0.7', scope: 'a' },
    };
  if (name.startsWith('patroni')) return { members: name === cutOff?.node ? cutOff.members : members };
  return { header: { member_id: name }, leader: etcdLeaders.includes(name) ? name : 'another' };
}

/** A stack in which HAProxy has the address that may move to etcd1. */
function stack(services: object[] = []) {
  const engine = new FakeEngine(nodes.map(({ name }) => name));
  engine.print = (_script, id) => `7: eth0 inet 10.0.0.${id === 'haproxy' ? 245 : 2}/24 scope global secondary eth0`;
  const routes = {
    libpq: { router: 'libpq' },
    vip: { router: 'keepalived', vip: 10, service: 'haproxy', standbys: ['etcd1'] },
  };
  const network = { name: 'net', subnet: '10.0.0.0/24', gateway: '10.0.0.1', hasIpv6: false };
  return { ...engine.remotes, cluster: { nodes, network, topology: { routes, services } } };
}

async function resolved(target: string, more: Partial<ResolveContext> = {}): Promise<string[]> {
  const signal = new AbortController().signal;
  const context = { ...stack(), random: () => 0, oldLeader: () => null, signal, ...more };
  return (await resolveTarget(target, context as unknown as ResolveContext)).map(({ name }) => name);
}

it('finds a replica while the DCS has no quorum', async () => {
  lacksDcs = true;
  expect(await resolved('any-replica', { patienceMs: 500 })).toEqual(['patroni2']);
});

describe('a target', () => {
  const expected: Readonly<Partial<Record<(typeof SELECTORS)[number], string[]>>> = {
    leader: ['patroni1'],
    'old-leader': ['patroni3'],
    'any-replica': ['patroni2'],
    'all-replicas': ['patroni2', 'patroni3'],
    'sync-standby': ['patroni2'],
    'async-standby': ['patroni3'],
    'most-lagging': ['patroni3'],
    'commit-standby': ['patroni2'],
    'read-replica': ['patroni3'],
    'dcs-leader': ['etcd2'],
    'dcs-follower': ['etcd1'],
    'dcs-majority': ['etcd1', 'etcd2'],
    'all-dcs': ['etcd1', 'etcd2', 'etcd3'],
    haproxy: ['haproxy'],
    'active-haproxy': ['haproxy'],
    'vip-holder': ['haproxy'],
    'vip-standby': ['etcd1'],
  };

  const ofSites = {
    'first-site': ['patroni1', 'etcd1'],
    'second-site': ['patroni2', 'patroni3', 'etcd2', 'etcd3'],
    'standby-replicas': ['patroni2'],
    'standby-leader': ['patroni3'],
  };

  it('is a site, its standby leader, or has its role in the serving site', async () => {
    for (const node of nodes.slice(0, -1)) node.site = node.name.endsWith('1') ? 'first-site' : 'second-site';
    cutOff = {
      node: 'patroni3',
      members: [{ name: 'patroni3', role: 'standby_leader', state: 'streaming', timeline: 2 }],
    };
    for (const [target, names] of Object.entries(ofSites)) expect(await resolved(target)).toEqual(names);
    expect(await resolved('leader')).toEqual(['patroni1']);
    expect(await resolved('all-dcs', { lastLeader: () => 'patroni3' })).toEqual(['etcd2', 'etcd3']);
  });

  it.each([
    ['east west north', 'patroni2'],
    ['east east west', 'patroni3'],
  ])(
    'remote-replica of the sites %s is %s: never beside the leader, and synchronous if it can be',
    async (zones, node) => {
      const services = zones.split(' ').map((zone, index) => ({ name: `patroni${index + 1}`, zone }));
      expect(await resolved('remote-replica', stack(services) as unknown as ResolveContext)).toEqual([node]);
    },
  );

  it.each(SELECTORS.filter((selector) => !(selector in ofSites) && selector !== 'remote-replica'))(
    '%s',
    async (selector) => {
      expect(await resolved(selector, { oldLeader: () => 'patroni3' })).toEqual(expected[selector]);
    },
  );

  it('may be a node by its name, whatever its role', async () => {
    expect(await resolved('etcd3')).toEqual(['etcd3']);
    await expect(resolved('etcd9')).rejects.toThrow('the stack has no node etcd9');
  });

  it('is drawn from the run’s random numbers where several have the role', async () => {
    expect(await resolved('any-replica', { random: () => 0.9 })).toEqual(['patroni3']);
  });

  it.each([0, 0.9])('of a drill does not depend on the random number %d', async (number) => {
    members = members.map((one) => (one.role === 'leader' ? one : { ...one, role: 'replica' }));
    readers = ['patroni3'];
    expect(await resolved('read-replica', { random: () => number })).toEqual(['patroni3']);
    expect(await resolved('commit-standby', { random: () => number })).toEqual(['patroni2']);
  });

  it('is drawn among the nodes that its list does not have yet', async () => {
    const context = stack() as unknown as ResolveContext;
    const taken = context.cluster.nodes.filter(({ name }) => name === 'patroni2');
    expect(await resolved('any-replica', { cluster: context.cluster, taken })).toEqual(['patroni3']);
  });

  it.each(['a twin', 'hosts'])('commit-standby spares the host with the virtual IP if it can, on %s', async (where) => {
    const own = stack(where === 'hosts' ? [] : ['patroni2', 'haproxy'].map((name) => ({ name, host: 'db2' })));
    if (where === 'hosts') Object.assign(nodes[1] ?? {}, { ref: nodes.at(-1)?.ref });
    const context = own as unknown as ResolveContext;
    expect(await resolved('commit-standby', context)).toEqual(['patroni2']);
    members[1] = { name: 'patroni2', role: 'replica', state: 'streaming' };
    expect(await resolved('commit-standby', context)).toEqual(['patroni3']);
    expect(await resolved('commit-standby', { ...context, taken: nodes.slice(2, 3) })).toEqual(['patroni2']);
  });

  it('active-haproxy is the one with the virtual IP, or else the first one that runs', async () => {
    nodes.splice(6, 0, await nodeNamed('haproxy2', 7));
    const own = stack();
    const context = own as unknown as ResolveContext;
    expect(await resolved('haproxy', context)).toEqual(['haproxy2', 'haproxy']);
    own.cluster.topology.routes.vip = { router: 'keepalived', vip: 10, service: 'haproxy2', standbys: ['haproxy'] };
    expect(await resolved('active-haproxy', context)).toEqual(['haproxy']);
    Object.assign(own.cluster.topology, {
      routes: { list: { router: 'haproxy', write: {}, service: 'haproxy2', standbys: ['haproxy'] } },
    });
    expect(await resolved('active-haproxy', context)).toEqual(['haproxy2']);
    await own.docker?.getContainer('haproxy2').kill();
    expect(await resolved('active-haproxy', context)).toEqual(['haproxy']);
  });

  it.each(['haproxy', 'etcd1'])(
    'is only the holder that clients use, %s, where two have the virtual IP',
    async (used) => {
      const engine = new FakeEngine(nodes.map(({ name }) => name));
      const [ofClient, ofCheck] = ['0100000A', 'F500000A'].map((peer) => `0: F500000A:1388 ${peer}:A15E 01 0:0\n`);
      engine.print = (script, id) => {
        if (!script.includes('/proc/net/tcp')) return '7: eth0 inet 10.0.0.245/24 scope global secondary eth0';
        return id === used ? `${ofClient}` : `${ofCheck}${ofCheck}`;
      };
      expect(await resolved('vip-holder', engine.remotes)).toEqual([used]);
    },
  );

  it('whose lag is not known is further behind than any', async () => {
    members[1] = { name: 'patroni2', role: 'replica', state: 'streaming', lag: 'unknown' };
    expect(await resolved('most-lagging')).toEqual(['patroni2']);
  });

  it('is not a replica that is down, which Patroni lists until its key expires', async () => {
    const own = stack();
    await own.docker?.getContainer('patroni2').kill();
    expect(await resolved('any-replica', own as unknown as ResolveContext)).toEqual(['patroni3']);
    members[1] = { name: 'patroni2', role: 'replica', state: 'streaming', lag: 'unknown' };
    expect(await resolved('most-lagging', own as unknown as ResolveContext)).toEqual(['patroni3']);
  });

  it('is told by the member that knows the latest timeline, whichever answers first', async () => {
    const [leader, ...others] = members;
    cutOff = { node: 'patroni1', members: members.map((member) => ({ ...member, timeline: 1 })) };
    members = [{ ...leader, name: 'patroni3', timeline: 2 }, ...others].slice(0, 2) as typeof members;
    expect(await resolved('leader')).toEqual(['patroni3']);
  });

  it('is told by a member that answers, where another does not', async () => {
    servers[0]?.close();
    servers[0]?.closeAllConnections();
    expect(await resolved('leader')).toEqual(['patroni1']);
  });
});

describe('a target that is not there yet', () => {
  it('is waited for', async () => {
    simulateTime();
    const [, standby] = members;
    members[1] = { name: 'patroni2', role: 'replica', state: 'streaming' };
    setTimeout(() => (members[1] = standby ?? { name: '', role: '', state: '' }), 150);
    expect(await resolved('sync-standby')).toEqual(['patroni2']);
  });

  it('is not taken from those that may become synchronous', async () => {
    simulateTime();
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
    members[1] = { name: 'patroni2', role: 'replica', state: 'streaming' };
    await expect(resolved('async-standby')).rejects.toMatchObject({ code: 'TARGET_NOT_FOUND' });
  });

  it('is an error at the deadline, with what was seen last', async () => {
    simulateTime();
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
    etcdLeaders = ['etcd1', 'etcd2'];
    await expect(resolved('dcs-follower')).rejects.toMatchObject({
      code: 'TARGET_NOT_FOUND',
      message: expect.stringContaining('2 members report that they are the leader') as string,
    });
    await expect(resolved('old-leader')).rejects.toMatchObject({ code: 'TARGET_NOT_FOUND' });
  });

  it('ends with the run', async () => {
    const controller = new AbortController();
    const waiting = resolved('old-leader', { signal: controller.signal });
    controller.abort(new Error('interrupted'));
    await expect(waiting).rejects.toThrow('interrupted');
  });
});

describe('the leader', () => {
  it('is not asked if the others confirm it, since a request renews its session in ZooKeeper', async () => {
    simulateTime();
    const onRequest = vi.fn();
    servers[0]?.on('request', onRequest);
    expect(await resolved('leader', { lastLeader: () => 'patroni1' })).toEqual(['patroni1']);
    expect(onRequest).not.toHaveBeenCalled();
  });

  it('is not the one that the observer and a member without its DCS saw last', async () => {
    cutOff = { node: 'patroni3', members: [{ name: 'patroni2', role: 'leader', state: 'running', timeline: 1 }] };
    members = [{ name: 'patroni1', role: 'leader', state: 'running', timeline: 2 }];
    expect(await resolved('leader', { lastLeader: () => 'patroni2' })).toEqual(['patroni1']);
  });
});
