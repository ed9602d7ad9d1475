import { expect, it } from 'vitest';
import { loadProfile } from '../../../cluster/topology/profile.js';
import { loadTopology } from '../../../cluster/topology/topology.js';
import { ANY, issuesOf } from '../../file/testing/issues.js';

it('refuses a SIGTERM that would only wait for the load to leave', () => {
  const step = { fault: 'process', target: 'leader', signal: 'terminate' } as const;
  expect(issuesOf([{ ...step, process: 'postmaster' }])).toEqual([
    'steps.0.signal: expected kill or stop for postmaster, since on SIGTERM it waits until its last client has left, ' +
      'got terminate',
  ]);
  expect(issuesOf([{ ...step, process: 'patroni' }])).toEqual([]);
});

it('refuses a signal to the first process of a container, which ignores it', async () => {
  const killEtcd = { fault: 'process', target: 'etcd1', process: 'etcd', signal: 'kill' } as const;
  const killHaproxy = { fault: 'process', target: 'haproxy', process: 'haproxy', signal: 'kill' } as const;
  const refused = (process: string) =>
    `steps.0.process: expected a process with a supervisor, got ${process}: the first one of a container ignores ` +
    'signals; the faults kill, stop and pause hit the whole container';
  expect(issuesOf([killEtcd])).toEqual([refused('etcd')]);
  expect(issuesOf([killHaproxy])).toEqual([refused('haproxy')]);
  // It is done to the processes that serve, below the first one.
  expect(issuesOf([{ ...killHaproxy, signal: 'stop' }])).toEqual([]);
  const supervised = { topology: await loadTopology('routes'), profile: await loadProfile('fast') };
  expect(issuesOf([killHaproxy], ANY, {}, supervised)).toEqual([]);
  expect(issuesOf([killEtcd], ANY, {}, supervised)).toEqual([refused('etcd')]);
});
