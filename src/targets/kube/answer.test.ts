import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import { remotesOf } from '../../infra/remote/remotes.js';
import { fakeKubectl, fakeMember, podWith } from '../../infra/remote/testing/fake-kubectl.js';
import type { FaultContext } from '../../scenario/faults/fault.js';
import { undoOfEndedRun } from '../../scenario/faults/undo/registry.js';
import type { PodAction } from './action.js';
import { injectionOnPod } from './inject.js';
import { remoteOfPod, UNDO_ON_PODS } from './effects.js';
import type { StoredUndo } from '../../scenario/faults/undo/define-undo.js';
import { hurry } from './testing/hurry.js';

const RUNNING = { postgres: { running: {} } };
const SET = '/apis/apps/v1/namespaces/staging/statefulsets/orders';

/** A server that answers the first bytes with these, and the key of a member that has its PostgreSQL there. */
async function postgresThatSays(answer: string) {
  const server = createServer((socket) => socket.once('data', () => socket.end(answer)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { conn_url: `postgres://orders-0.invalid:${(server.address() as AddressInfo).port}/postgres` };
}

type Cluster = Parameters<typeof fakeKubectl>[0];

async function fromJournal(cluster: Cluster, own: object) {
  const ref = await fakeKubectl(cluster);
  hurry();
  return undoOfEndedRun(
    remotesOf(undefined, { runId: '' }, remoteOfPod),
    { ref, node: 'orders-0', ...own } as StoredUndo,
    UNDO_ON_PODS,
  );
}

async function inRun(cluster: Cluster, action: object) {
  const node = { name: 'orders-0', ref: await fakeKubectl(cluster) } as StackNode;
  const context = remotesOf(undefined, { runId: '' }, remoteOfPod) as FaultContext;
  return (await (await injectionOnPod(node, action as PodAction, 'tag', context)).afterHeal?.(0))?.text;
}

describe.each([
  ['a kill', inRun, { by: 'kill' }],
  ['a freeze', inRun, { by: 'freeze', scripts: { undo: '' } }],
  ['a kill from a journal', fromJournal, { undo: 'await-pod' }],
  [
    'a freeze from a journal',
    fromJournal,
    { undo: 'release-pod', uid: 'first', container: 'postgres', release: 'true', expired: '/no/such/file' },
  ],
])('the heal of %s', (_title, heal, fault) => {
  const healWith = (member?: object, program?: string) =>
    heal({ pod: podWith('first', RUNNING, member) }, { ...fault, program });

  it('takes the answer of Patroni, and not that of its container or of a proxy', async () => {
    expect(await healWith(await fakeMember())).toMatch(/Patroni answers again$/);
    await expect(healWith(await fakeMember('no healthy upstream'))).rejects.toThrow('Patroni does not answer');
    await expect(healWith()).rejects.toThrow('Patroni does not answer');
  });

  it('takes the answer of PostgreSQL after a signal to the postmaster', async () => {
    expect(await healWith(await postgresThatSays('R'), 'postmaster')).toMatch(/PostgreSQL answers again$/);
    const silent = { ...(await fakeMember()), ...(await postgresThatSays('')) };
    await expect(healWith(silent, 'postmaster')).rejects.toThrow('PostgreSQL does not answer');
  });
});

it('a journal does not wait for a pod that no StatefulSet wants any more, but for one that is missing', async () => {
  const withSet = (set: object | number) => fromJournal({ pod: 404, paths: { [SET]: set } }, { undo: 'await-pod' });
  expect(await withSet(404)).toBe('its pod is no longer part of the cluster');
  await expect(withSet({ metadata: {}, spec: { replicas: 3 } })).rejects.toThrow('no such pod');
  await expect(withSet(403)).rejects.toThrow('no such pod');
});
