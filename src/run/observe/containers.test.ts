import type Docker from 'dockerode';
import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { clockFrom, newClockOrigin } from '../../core/clock.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import { fakeRemotes } from '../../scenario/faults/testing/fake-engine.js';
import { observeContainers } from './containers.js';

const addresses: Record<string, string> = { a: '10.0.0.2', b: '10.0.0.3' };
const events = new PassThrough();
const docker = {
  getEvents: () => Promise.resolve(events),
  getContainer: (id: string) => ({
    inspect: () => Promise.resolve({ NetworkSettings: { Networks: { net: { IPAddress: addresses[id] } } } }),
  }),
} as unknown as Docker;

/** The engine starts a container and gives it an address. */
function start(id: string, address: string): void {
  addresses[id] = address;
  events.write(`${JSON.stringify({ Action: 'start', timeNano: 0, Actor: { ID: id, Attributes: {} } })}\n`);
}

it('follows nodes that swap their addresses', async () => {
  const nodes = ['a', 'b'].map((id) => ({ name: id, ref: { via: 'docker', id }, ip: addresses[id] }));
  // In a project that is not ours, etcd may run beside PostgreSQL.
  const etcd = { name: 'a-etcd', ref: { via: 'docker', id: 'a' }, ip: addresses['a'] };
  const cluster = { nodes: [...nodes, etcd], network: { name: 'net' } } as unknown as Cluster;
  const addressesSeen = () => nodes.map(({ ip }) => ip);
  const clock = clockFrom(newClockOrigin());
  const nothing = () => undefined;
  const observer = await observeContainers(fakeRemotes(docker), cluster, clock, nothing, nothing);
  onTestFinished(() => void observer.stop());
  start('b', '10.0.0.2');
  // The other one is down, and its address is taken: it will get the one that is free.
  await vi.waitFor(() => expect(addressesSeen()).toEqual(['10.0.0.3', '10.0.0.2']));
  start('a', '10.0.0.3');
  await vi.waitFor(() => expect(addressesSeen()).toEqual(['10.0.0.3', '10.0.0.2']));
  expect(etcd.ip).toBe('10.0.0.3');
});
