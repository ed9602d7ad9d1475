import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { fakeRemotes } from '../../scenario/faults/testing/fake-engine.js';
import { restoreProject } from './restore-project.js';

/** An engine with the resources of one project: two containers, one of them new, and a new volume. */
function engine() {
  const done: string[] = [];
  const docker = {
    listContainers: () =>
      Promise.resolve([
        { Id: 'db', State: 'running', Labels: {} },
        { Id: 'lb', State: 'running', Labels: {} },
      ]),
    listNetworks: () => Promise.resolve([{ Id: 'net' }]),
    listVolumes: () => Promise.resolve({ Volumes: [{ Name: 'old' }, { Name: 'new' }] }),
    getContainer: (id: string) => ({
      stop: () => Promise.resolve(done.push(`stop ${id}`)),
      remove: () => Promise.resolve(done.push(`remove ${id}`)),
    }),
    getNetwork: (id: string) => ({ remove: () => Promise.resolve(done.push(`remove ${id}`)) }),
    getVolume: (name: string) => ({ remove: () => Promise.resolve(done.push(`remove ${name}`)) }),
  };
  return { docker: docker as unknown as Docker, done };
}

it('removes what came after, stops what was stopped, and leaves the rest', async () => {
  const { docker, done } = engine();
  const before = { containers: ['db'], running: [], networks: ['net'], volumes: ['old'] };
  const record = { undo: 'restore-project', project: 'demo', before } as const;
  await restoreProject.undo(fakeRemotes(docker), { ...record, ref: { via: 'none', id: 'node' }, node: 'demo' });
  expect(done).toEqual(['stop db', 'remove lb', 'remove new']);
});

it('touches nothing that was there and ran', async () => {
  const { docker, done } = engine();
  const before = { containers: ['db', 'lb'], running: ['db', 'lb'], networks: ['net'], volumes: ['old', 'new'] };
  const record = { undo: 'restore-project', project: 'demo', before } as const;
  await restoreProject.undo(fakeRemotes(docker), { ...record, ref: { via: 'none', id: 'node' }, node: 'demo' });
  expect(done).toEqual([]);
});
