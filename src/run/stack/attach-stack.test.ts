import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { newRunOwner, runLabelOf } from '../../infra/docker/labels.js';
import { ownState } from '../../scenario/faults/testing/own-state.js';
import { requireSameStack } from './attach-stack.js';
import { chooseKeptStack, hashTopology, locateKeptStack, type KeptStack } from './kept-stack.js';
import { leaseStack, listStackUsers } from './stack-lease.js';

ownState();

const resolve = (stack = {}) => resolveStack({ topology: 'haproxy', profile: 'fast', ...stack });

async function attach(stack: object, fresh = false) {
  const { topology, settings } = await resolve();
  const stored = JSON.stringify({ topology: { name: 'haproxy', hash: hashTopology(topology) }, settings, options: '' });
  requireSameStack(JSON.parse(stored) as KeptStack, { ...(await resolve(stack)), fresh });
}

it.for([{}, { replication: 'sync' }, { settings: { ttl: 40 } }])('the stack of `up` serves %j', async (stack) => {
  await expect(attach(stack)).resolves.toBeUndefined();
});

it.for([
  [{ topology: 'consul' }, /the topology consul/],
  [{ nodes: 5 }, /other nodes/],
  [{ profile: 'production' }, /etcdElectionMs 5000/],
  [{ settings: { haproxyRwCheck: 'GET /health' } }, /haproxyRwCheck "GET \/health"/],
  [{ postgresql: { fsync: 'off' } }, /fsync/],
] as const)('it does not serve %j', async ([stack, message]) => {
  await expect(attach(stack)).rejects.toThrow(message);
});

it('an isolated stack serves a run that needs no isolation, but not the reverse', async () => {
  const [open, isolated] = await Promise.all([resolve(), resolve({ isolated: true })]);
  const hashes = { hash: hashTopology(isolated.topology), openHash: hashTopology(open.topology) };
  const kept = { topology: { name: 'haproxy', ...hashes, isIsolated: true }, settings: open.settings, options: '' };
  for (const wanted of [open, isolated])
    expect(() => requireSameStack(kept, { ...wanted, fresh: false })).not.toThrow();
  await expect(attach({ isolated: true })).rejects.toThrow(/isolation/);
});

it('it is spared a scenario that needs a new stack', async () => {
  await expect(attach({}, true)).rejects.toThrow(/needs a new stack/);
});

it('of several stacks, the one with the given name is chosen', () => {
  const running = ['aaaaaaaa-1', 'bbbbbbbb-2'];
  expect(chooseKeptStack(running, 'patroni-chaos-bbbbbbbb')).toBe('bbbbbbbb-2');
  expect(() => chooseKeptStack(running, undefined)).toThrow(/expected one running stack/);
  expect(() => chooseKeptStack(['aaaaaaaa-1'], 'patroni-chaos-cccccccc')).toThrow(/no running stack patroni-chaos-c/);
});

it('one run at a time has it, and a killed run holds nobody up', async () => {
  const stack = runLabelOf(newRunOwner(true));
  mkdirSync(locateKeptStack(stack), { recursive: true });
  writeFileSync(join(locateKeptStack(stack), runLabelOf({ ...newRunOwner(false), startTicks: 1 })), '');
  const context = { signal: new AbortController().signal, log: () => undefined };
  const course: string[] = [];
  const use = async () => {
    const release = await leaseStack(stack, runLabelOf(newRunOwner(false)), context);
    course.push('in');
    await new Promise((done) => setTimeout(done, 20));
    course.push('out');
    release();
  };
  await Promise.all([use(), use(), use()]);
  expect(course.join(' ')).toBe('in out in out in out');
  expect(listStackUsers(stack)).toEqual([]);
});
