import { expect, it } from 'vitest';
import { openDeployedFiles } from '../cluster/source/file-system.js';
import { Hosts } from './hosts.js';
import { readMachine } from './machines.js';
import { Network } from './network.js';
import type { Launch } from '../cluster/source/source.js';

function place(hosts: Hosts, paths: string): string {
  const launches = paths.split(' ').map((path): Launch => ({
    program: 'haproxy',
    files: [{ path, text: '' }],
    env: [],
    fileSystem: openDeployedFiles([]),
  }));
  const placed = hosts.place(launches.map((launch) => ({ launch })));
  return placed.map(({ host }) => host.value + (host.origin.kind === 'assumption' ? '?' : '')).join(' ');
}

it.each([
  ['lb2/haproxy.cfg lb1/haproxy.cfg', 'proxy2 proxy1'],
  ['haproxy-lb2.cfg', 'proxy2'],
  ['lb2/etc/haproxy/haproxy.cfg db1/haproxy.cfg', 'proxy2 patroni1'],
  ['lb20/haproxy.cfg haproxy2.cfg', 'proxy3? proxy4?'],
  ['db1/a.cfg db1/b.cfg', 'proxy3? proxy4?'],
])('places %s after the keepalived of lb1 and lb2', (paths, expected) => {
  const hosts = new Hosts(new Network([{ ...readMachine('patroni1'), name: 'db1' }]), { nodes: { patroni1: {} } });
  expect(place(hosts, 'site/lb1/keepalived.conf site/lb2/keepalived.conf')).toBe('proxy1? proxy2?');
  expect(place(hosts, paths)).toBe(expected);
});
