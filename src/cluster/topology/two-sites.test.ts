import { expect, it } from 'vitest';
import { findDcs } from '../components/dcs-models.js';
import { readCompose } from './compose-services.js';
import { loadTopology, topologyOf } from './topology.js';

const topology = 'standby-cluster';

it('makes the services that the topology describes', async () => {
  expect((await topologyOf({ topology })).services).toEqual((await loadTopology(topology)).services);
});

it('gives each site its number of nodes, and a DCS of its own', async () => {
  const { composeFile, services } = await topologyOf({ topology, nodes: 3, dcsNodes: 2 });
  const environmentOf = (name: string): unknown => readCompose(composeFile).services[name]?.['environment'];
  expect(findDcs(services)?.members).toBe(2);
  expect(environmentOf('patroni3')).toMatchObject({ CHAOS_ETCD_HOSTS: 'etcd1:2379,etcd2:2379' });
  expect(environmentOf('patroni4')).toMatchObject({
    CHAOS_ETCD_HOSTS: 'etcd3:2379,etcd4:2379',
    CHAOS_TOPOLOGY_CONFIG: expect.stringContaining('"host":"patroni1,patroni2,patroni3","port":5432') as string,
  });
  expect(environmentOf('etcd4')).toMatchObject({
    ETCD_INITIAL_CLUSTER: 'etcd3=http://etcd3:2380,etcd4=http://etcd4:2380',
  });
  expect(environmentOf('haproxy')).toMatchObject({
    CHAOS_HAPROXY_NODES: 'patroni1 patroni2 patroni3 patroni4 patroni5 patroni6',
  });
});
