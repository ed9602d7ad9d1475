import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { scenarioFrom } from '../../scenario/file/load.js';
import { relisted } from './resize.js';
import { topologyOf } from './topology.js';

interface Compose {
  services: Record<
    string,
    { hostname: string; environment: Record<string, string>; volumes?: string[]; ports: string[] }
  >;
  volumes: Record<string, unknown>;
}

const compose = (file: string) => parse(readFileSync(file, 'utf8')) as Compose;

describe('a list of members', () => {
  it.each([
    ['etcd1:2379,etcd2:2379', 'etcd1:2379,etcd2:2379,etcd3:2379'],
    [
      'etcd1=http://etcd1:2380,etcd2=http://etcd2:2380',
      'etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380',
    ],
    ['{"hosts": ["etcd1:1", "etcd2:1"]}', '{"hosts": ["etcd1:1", "etcd2:1", "etcd3:1"]}'],
    ['etcd1 etcd2', 'etcd1 etcd2 etcd3'],
    ['http://etcd1:2379', null],
  ])('%s', (before, after) => {
    expect(relisted(before, ['etcd1', 'etcd2'], ['etcd1', 'etcd2', 'etcd3'])).toBe(after);
  });
});

describe('PgBouncer beside each node', () => {
  const read = async (topology: string, pgbouncer: Record<string, string | number>) => {
    const expected = { leader: 'any', writeOutage: 'any' } as const;
    const source = { name: 'pooled', title: 'Pooled', stack: { topology, pgbouncer }, expect: expected };
    const { stack } = (await scenarioFrom(source)).scenario;
    return { stack, services: compose((await topologyOf(stack)).composeFile).services };
  };

  it('has the settings that bounds come from in one place', async () => {
    const { stack, services } = await read('haproxy', { server_login_retry: 2, default_pool_size: 50 });
    expect(stack.settings).toMatchObject({ pgbouncerServerLoginRetry: 2 });
    expect(stack.pgbouncer).toEqual({ default_pool_size: 50 });
    expect(services['patroni1']?.environment['CHAOS_PGBOUNCER_DEFAULT_POOL_SIZE']).toBe('50');
  });

  it('takes parameters where the topology has one already', async () => {
    const { services } = await read('reference', { default_pool_size: 50 });
    expect(services['patroni2']?.environment['CHAOS_PGBOUNCER_DEFAULT_POOL_SIZE']).toBe('50');
  });
});

describe('a topology with another number of nodes', () => {
  it('haproxy: 5 nodes and 1 etcd', async () => {
    const topology = await topologyOf({ topology: 'haproxy', nodes: 5, dcsNodes: 1 });
    expect(topology.services.map(({ name }) => name).join(' ')).toBe(
      'etcd1 patroni1 patroni2 patroni3 patroni4 patroni5 haproxy',
    );
    const { services, volumes } = compose(topology.composeFile);
    expect(Object.keys(volumes).sort()).toEqual(['etcd1', 'patroni1', 'patroni2', 'patroni3', 'patroni4', 'patroni5']);
    expect(services['patroni5']).toMatchObject({ hostname: 'patroni5', volumes: ['patroni5:/var/lib/postgresql'] });
    expect(services['patroni5']?.environment['CHAOS_ETCD_HOSTS']).toBe('etcd1:2379');
    expect(services['etcd1']?.environment['ETCD_INITIAL_CLUSTER']).toBe('etcd1=http://etcd1:2380');
    expect(services['haproxy']?.environment['CHAOS_HAPROXY_NODES']).toBe(
      'patroni1 patroni2 patroni3 patroni4 patroni5',
    );
    for (const { name, ports } of topology.services)
      for (const { env } of Object.values(ports)) expect(JSON.stringify(services[name]?.ports)).toContain(env);
  });

  it.each([
    ['consul', 'CHAOS_CONSUL_SERVERS', 'consul1 consul2 consul3 consul4 consul5'],
    ['zookeeper', 'CHAOS_ZOOKEEPER_SERVERS', 'zookeeper1 zookeeper2 zookeeper3 zookeeper4 zookeeper5'],
  ])('%s: 3 nodes and 5 members', async (name, variable, members) => {
    const { composeFile, services } = await topologyOf({ topology: name, nodes: 3, dcsNodes: 5 });
    expect(services.filter(({ role }) => role === 'patroni')).toHaveLength(3);
    expect(compose(composeFile).services[`${name}5`]?.environment[variable]).toBe(members);
  });

  it('gives each node a disk of its own', async () => {
    const { dataDiskFile = '' } = await topologyOf({ topology: 'haproxy', nodes: 2 });
    expect(Object.keys(compose(dataDiskFile).volumes)).toEqual(['patroni1', 'patroni2']);
  });

  it('refuses one whose other services know the nodes', async () => {
    await expect(topologyOf({ topology: 'routes', nodes: 2 })).rejects.toThrow(
      'expected a topology whose parts can be changed',
    );
  });
});
