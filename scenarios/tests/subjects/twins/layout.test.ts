import { expect, it } from 'vitest';
import { nodeOf, patroniNodes } from '../../../../src/cluster/components/cluster.js';
import { patroniStatus, rawPatroniConfig, restOf } from '../../../../src/cluster/components/patroni/client.js';
import { resetRouters } from '../../../../src/cluster/components/routers.js';
import { post } from '../../../../src/core/http.js';
import { addressOn } from '../../../../src/infra/docker/address.js';
import { lastLogLines } from '../../../../src/infra/docker/container-log.js';
import {
  addWatchdogDevice,
  dynamicHbaOf,
  rewriteHaproxyFile,
  rewritePatroniFile,
} from '../../../../src/targets/stack/rewrite.js';
import { hbaFor, layoutWith, NODES } from '../../../../src/cluster/topology/testing/layouts.js';
import { explainLog } from '../../../../src/cluster/topology/twin/log-causes.js';
import { HAPROXY, resolved, withTwin, type WrittenStack } from '../../support/twin.js';

const SOON = { timeout: 90_000, interval: 1000 };
const login = { user: 'user1', password: 3 };
const REQUIRED = { mode: 'required', safetyMargin: 5 } as const;
const HAS_DEVICE = 'test -p /var/lib/watchdog/device && echo yes || echo no';

it('has the settings of its layout, and lets the harness in all the same', () => {
  const nodes = layoutWith({
    patroni1: { rest: { login, listens: ['loopback'] }, postgres: { listens: ['loopback'] } },
    patroni2: { rest: { login, allowlist: ['patroni1'] }, postgres: { listens: ['patroni2'] }, watchdog: REQUIRED },
    patroni3: { rest: { login: { ...login, password: 4 } }, postgres: { sockets: 'data-directory' } },
  });
  const layout = { ...nodes, paused: true, initdb: { checksums: false, walSegmentSize: '4MB' } };
  return withTwin(
    { dcsNodes: 1, firstLeader: 'patroni2', replication: 'strict', layout },
    async ({ cluster, shell }) => {
      expect(await patroniStatus(nodeOf(cluster, 'patroni2'))).toMatchObject({
        role: 'primary',
        timeline: 1,
        pause: true,
      });
      expect(await shell('patroni2', "psql -XAt -c 'SHOW data_checksums' -c 'SHOW wal_segment_size'")).toBe('off\n4MB');
      expect(await shell('patroni3', 'ls -A ~/data')).toContain('.s.PGSQL.5432');
      expect(await Promise.all(NODES.map((node) => shell(node, HAS_DEVICE)))).toEqual(['no', 'yes', 'no']);
      for (const port of [5432, 8008])
        await expect(shell('patroni2', `: < /dev/tcp/patroni1/${port}`)).rejects.toThrow('refused');
      const reload = (from: string, to: string): Promise<string> =>
        shell(from, `patronictl -c /etc/patroni/patroni.yml reload --force chaos ${to}`);
      expect(await reload('patroni1', 'patroni2')).toContain('Reload request received');
      expect(await reload('patroni3', 'patroni2')).toContain('status code=403');
      expect(await reload('patroni1', 'patroni3')).toContain('status code=401');
      for (const node of patroniNodes(cluster))
        expect((await post(restOf(node), '/reload', '{}', 10_000)).status).toBe(202);
    },
  );
});

it('shows a mistake once another node leads, and takes its fix while it runs', () => {
  const layout = layoutWith({ all: { postgres: { hba: hbaFor(['loopback', 'patroni2']) } } });
  const stack = { nodes: 2, dcsNodes: 1, haproxy: HAPROXY, layout };
  return withTwin(stack, async ({ engine, docker, cluster, shell, signal }) => {
    const [old, next] = [nodeOf(cluster, 'patroni1'), nodeOf(cluster, 'patroni2')];
    await post(restOf(next), '/failover', '{"candidate": "patroni2"}', 60_000);
    const situation = { layout, node: old, leader: next };
    await expect
      .poll(async () => explainLog(await lastLogLines(docker, old.ref.id, 300), situation), SOON)
      .toMatchObject({ text: 'pg_hba of patroni2 does not let patroni1 replicate' });

    const haproxy = HAPROXY.replace('rise 1', 'rise 2');
    const edited = await resolved({ ...stack, haproxy, layout: layoutWith({ patroni2: { watchdog: REQUIRED } }) });
    await addWatchdogDevice(docker, next);
    await rewritePatroniFile(docker, cluster, next, edited);
    expect(await shell(next.name, 'cat ~/data/pg_hba.conf')).not.toContain(`replicator ${old.ip}/`);
    await post(restOf(next), '/reload', '{}', 10_000);
    await expect.poll(() => patroniStatus(old), SOON).toMatchObject({ replication_state: 'streaming' });
    await expect
      .poll(async () => (await lastLogLines(docker, next.ref.id, 300)).join(), SOON)
      .toContain('watchdog: armed');
    await rewriteHaproxyFile(docker, cluster, nodeOf(cluster, 'haproxy'), edited);
    await resetRouters(engine, cluster, edited.settings, signal);
    expect(await shell('haproxy', 'cat /tmp/haproxy.cfg', 'root')).toContain('rise 2');

    for (const { ref } of [old, next]) await docker.getContainer(ref.id).stop({ t: 0 });
    for (const { ref, ip } of [next, old]) {
      await docker.getContainer(ref.id).start();
      expect(await addressOn(docker, ref.id, cluster.network.name)).toBe(ip);
    }
    await expect.poll(() => patroniStatus(next), SOON).toMatchObject({ state: 'running' });
    expect(await shell(next.name, 'cat /etc/patroni/patroni.yml')).toContain('mode: required');
    expect(await shell(next.name, 'cat /proc/[0-9]*/comm; true')).toContain('device');
  });
});

it.each<[string, WrittenStack]>([
  ['Consul', { topology: 'consul' }],
  ['ZooKeeper', { topology: 'zookeeper-single' }],
  ['TLS, PgBouncer and an archive', { tls: true, pgbouncer: {}, archive: true }],
  ['a central PgBouncer', { pgbouncerPlace: 'before-haproxy' }],
  ['keepalived', { topology: 'reference' }],
])('forms a cluster with %s', (_name, parts) => {
  const layout = layoutWith({
    all: {
      rest: { login, allowsMembers: true },
      postgres: { hbaFrom: 'dynamic' },
      dcs: [{ host: 'dcs1', port: 'dcs' }],
    },
    patroni1: { postgres: { listens: ['patroni1'] } },
  });
  const stack = { nodes: 2, dcsNodes: 1, layout, ...parts };
  return withTwin(stack, async ({ cluster, shell }) => {
    const rules = dynamicHbaOf(cluster, await resolved(stack));
    const leader = nodeOf(cluster, 'patroni1');
    expect(await rawPatroniConfig(leader)).toMatchObject({ postgresql: { pg_hba: rules } });
    expect(await shell('patroni2', 'cat ~/data/pg_hba.conf')).toContain(`replication replicator ${leader.ip}/32`);
    expect((await post(restOf(leader), '/reload', '{}', 10_000)).status).toBe(202);
  });
});
