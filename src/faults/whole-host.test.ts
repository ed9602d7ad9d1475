import { expect, it } from 'vitest';
import { nodeOf, type Cluster } from '../components/cluster.js';
import { topologyOf } from '../topology/topology.js';
import { rulesFor } from './packet-filter.js';
import { nodesHit } from './whole-host.js';

it.each([
  ['patroni2', true, ['patroni2', 'consul1']],
  ['consul1', true, ['consul1', 'patroni2']],
  ['patroni1', true, ['patroni1']],
  ['patroni2', undefined, ['patroni2']],
])('hits %s with wholeHost %s as %j', async (target, wholeHost, names) => {
  const topology = await topologyOf({ topology: 'consul', layout: { nodes: {}, sharedHosts: [['patroni2', 'dcs1']] } });
  const cluster = { topology, nodes: topology.services } as unknown as Cluster;
  expect(nodesHit([nodeOf(cluster, target)], { wholeHost }, cluster).map(({ name }) => name)).toEqual(names);
});

it('lets the programs of a host that is cut off reach each other', () => {
  const rules = rulesFor(['192.0.2.0/24'], null, { direction: 'out', action: 'drop', spared: ['192.0.2.7'] }, 'tag');
  expect(rules.at(-1)).toBe('-I OUTPUT 1 -d 192.0.2.7 -m comment --comment tag -j ACCEPT');
});
