import { describe, expect, it } from 'vitest';
import { nodeOf, type Cluster } from '../../cluster/components/cluster.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { rulesFor } from './packet-filter.js';
import { fakeRun } from './testing/fake-run.js';
import { ownState } from './testing/own-state.js';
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

describe('on a host with several programs', () => {
  ownState();

  /** patroni1 and etcd1 run in the container `patroni1`. */
  function sharedRun() {
    const run = fakeRun();
    const { cluster } = run.context;
    nodeOf(cluster, 'etcd1').ref = nodeOf(cluster, 'patroni1').ref;
    const services = cluster.nodes.map(({ name, ref }) => ({ name, host: ref.id }));
    Object.assign(cluster.topology, { services });
    return { ...run, cluster };
  }

  it('kills the host once, and records that for each program', async () => {
    const { injector, stages } = sharedRun();
    await injector.inject({ fault: 'kill', target: 'patroni1' });
    expect(injector.faultyNodes).toEqual(['patroni1', 'etcd1']);
    await injector.heal('all');
    const of = (name: string) => stages.filter(({ stage }) => stage === name);
    expect(of('effective')).toMatchObject([
      { injection: 1, node: 'patroni1' },
      { injection: 2, node: 'etcd1', beside: 'patroni1' },
    ]);
    expect(of('healed').map(({ proof }) => proof)).toEqual(['started again', 'started again']);
    expect(injector.undone).toHaveLength(1);
  });

  it('does not claim to cut a node off from a program of its own host', async () => {
    const step = {
      fault: 'partition',
      target: 'patroni1',
      from: 'etcd1',
      direction: 'both',
      action: 'drop',
      ports: [],
    };
    await expect(sharedRun().injector.inject(step as never)).rejects.toThrow('they share a host');
  });
});
