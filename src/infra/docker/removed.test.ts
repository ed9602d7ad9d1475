import { expect, it } from 'vitest';
import { preferRemoval } from '../../core/removal.js';
import { withContainer } from './helper-container.js';
import { findRemovedNode } from './removed.js';

const done = () => Promise.resolve();
/** A container's id is its state, or the status with which the engine refuses to tell it. */
const getContainer = (id: string) => ({
  ...{ id, start: done, kill: done, remove: done },
  inspect: () =>
    Number(id)
      ? Promise.reject(Object.assign(new Error('refused'), { statusCode: Number(id) }))
      : Promise.resolve({ State: { Status: id } }),
});
const STATES = [
  ['404', true],
  ['removing', true],
  ['exited', false],
  ['500', false],
] as const;

it.each(STATES)('a node whose container is %s was removed: %s', async (id, isRemoval) => {
  const nodes = [
    { name: 'patroni1', ref: { id: 'running' } },
    { name: 'etcd2', ref: { id } },
  ];
  const error = await findRemovedNode({ getContainer } as never, nodes);
  expect(error?.message).toBe(isRemoval ? 'something outside this run removed the container of etcd2' : undefined);
});

it.each(STATES)('the fault of a helper that is %s fails by a removal: %s', async (id, isRemoval) => {
  const docker = { createContainer: () => Promise.resolve(getContainer(id)) };
  const work = () => Promise.reject(new Error('no logs'));
  const cause: unknown = await withContainer(docker as never, { image: 'tools', runId: 'run' }, [], work).catch(
    (error: unknown) => error,
  );
  const failed = Object.assign(new Error('it did not take effect', { cause }), { code: 'FAULT_FAILED' });
  expect(preferRemoval(failed)).toMatchObject({ code: isRemoval ? 'CONTAINER_REMOVED' : 'FAULT_FAILED' });
});
