import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { acquireLock } from '../../core/machine-lock.js';
import { reserveSlot } from './cluster-slot.js';

const takeAsOtherWorker = (onWait = () => undefined) => acquireLock('test-cluster', { onWait });

beforeEach(({ skip }) => {
  skip(process.platform === 'win32', 'Windows has no user ids');
  vi.stubEnv('PATRONI_CHAOS_STACKS', '1');
  // Each user has a lock of their own, so real tests on this machine do not hold this one.
  vi.spyOn(process as { geteuid: () => number }, 'geteuid').mockReturnValue(-process.pid);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

it('shares one slot among the clusters of a worker, and frees it with the last', async () => {
  const [first, second] = await Promise.all([reserveSlot(), reserveSlot()]);
  first();
  await Promise.resolve();
  const onWait = vi.fn();
  const other = takeAsOtherWorker(onWait);
  await expect.poll(() => onWait).toHaveBeenCalledOnce();
  second();
  (await other)();
});

it('waits for another worker, until it is aborted or its deadline comes', async () => {
  const unlock = await takeAsOtherWorker();
  const stop = new AbortController();
  await expect(reserveSlot({ signal: stop.signal, log: () => stop.abort(new Error('enough')) })).rejects.toThrow(
    'enough',
  );
  vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.000001');
  await expect(reserveSlot()).rejects.toMatchObject({ code: 'NO_SLOT' });
  vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '1');
  (await reserveSlot({ log: unlock }))();
});
