import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { makeDisks } from '../../infra/docker/disk-keeper.js';
import { parseScenario } from './load.js';
import { topologyOf, type Topology } from '../../cluster/topology/topology.js';

async function topologyFor(step: string, stack = ''): Promise<Topology> {
  const lines = ['name: a', 'title: A', `stack: { ${stack} }`, `steps: [{ ${step} }]`];
  const text = [...lines, 'expect: { leader: any, writeOutage: any }'].join('\n');
  return topologyOf((await parseScenario(text, 'a.yaml')).scenario.stack);
}

it.each(['disk-stall', 'disk-slow', 'power-loss'])('%s gives each node of a twin a disk', async (fault) => {
  const { disks } = await topologyFor(`fault: ${fault}, target: leader`, 'nodes: 2, dcsNodes: 1');
  expect(disks?.toSorted()).toEqual(['etcd1', 'patroni1', 'patroni2']);
});

it.each([
  ['fault: disk-stall, target: leader', 'disks: false', /a.yaml:4:\d+.*expected stack.disks/],
  ['fault: power-loss, target: leader', 'settings: { dataDisk: 512m }', /a.yaml:3:\d+.*expected no dataDisk/],
  ['fault: power-loss, target: haproxy', '', /a.yaml:4:\d+.*haproxy/],
  ['fault: disk-slow, target: leader, iops: 0', '', /a.yaml:4:\d+: expected at least 2/],
  ['fault: etcd-quota, target: dcs-leader', 'topology: consul', /a.yaml:\d+:\d+.*etcd/],
])('refuses { %s } with { %s }', async (step, stack, message) => {
  await expect(topologyFor(step, stack)).rejects.toThrow(message);
});

it("skips the run with the engine's reason, but not if the engine is silent", async () => {
  const failWith = (error: Error): Promise<string> => {
    const docker = { createContainer: () => Promise.reject(error) } as unknown as Docker;
    return makeDisks(docker, { image: 'tools', runId: 'run', nodes: ['etcd1'] });
  };
  await expect(failWith(Object.assign(new Error('no SYS_ADMIN'), { statusCode: 403 }))).rejects.toMatchObject({
    code: 'NOT_POSSIBLE_HERE',
    message: 'the engine cannot give a node its own disk: no SYS_ADMIN',
  });
  const silent = new Error('socket hang up');
  await expect(failWith(silent)).rejects.toBe(silent);
});
