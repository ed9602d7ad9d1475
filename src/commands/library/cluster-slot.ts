import { EnvironmentError, UsageError } from '../../core/errors.js';
import { acquireLock } from '../../core/machine-lock.js';
import { timeout } from '../../core/timeouts.js';
import { formatDuration } from '../../core/units.js';
import { countStacks, readCapacity } from '../../infra/docker/capacity.js';
import { ownScope } from '../../infra/docker/labels.js';
import type { JobContext } from '../../run/jobs/job.js';

/** A cluster takes two cores while it starts. */
const CORES_PER_CLUSTER = 2;

/** This worker's slot. All its clusters share it, so a test with two clusters never waits for itself. */
let slot: { users: number; taken: Promise<() => void>; giveUp: AbortController } | undefined;

/**
 * Waits until this worker of vitest may run clusters, and returns the release. Vitest starts nearly a worker for each
 * core, which is more than the machine carries. Other processes never wait: a global set-up may keep its cluster for
 * as long as the tests last.
 * @param isAttached The worker uses the stack of `up`. It then waits only for the other users of that stack.
 * @throws the signal's reason, or EnvironmentError `NO_SLOT` at the deadline
 */
export async function reserveSlot({ signal, log }: Partial<JobContext> = {}, isAttached = false): Promise<() => void> {
  if (process.env['VITEST_WORKER_ID'] === undefined) return () => undefined;
  const giveUp = new AbortController();
  const shared = (slot ??= { users: 0, giveUp, taken: takeSlot(giveUp, log, isAttached) });
  shared.users += 1;
  const release = (): void => {
    shared.users -= 1;
    if (shared.users > 0) return;
    slot = undefined;
    shared.giveUp.abort();
    shared.taken.then(
      (unlock) => unlock(),
      () => undefined,
    );
  };
  try {
    await new Promise((resolve, reject) => {
      signal?.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
      shared.taken.then(resolve, reject);
    });
    return release;
  } catch (error) {
    release();
    throw error;
  }
}

async function takeSlot(
  giveUp: AbortController,
  log: JobContext['log'] | undefined,
  isAttached: boolean,
): Promise<() => void> {
  const [name, holders] = isAttached ? [`attached-${ownScope()}`, 1] : ['test-cluster', await countSlots()];
  const limitMs = timeout('clusterSlot');
  const message = `waited ${formatDuration(limitMs)} for the clusters of other test files to end`;
  const hint = 'Run vitest with --no-file-parallelism, or allow more files at a time with PATRONI_CHAOS_STACKS.';
  const timer = setTimeout(() => giveUp.abort(new EnvironmentError(message, { code: 'NO_SLOT', hint })), limitMs);
  const onWait = (): void => log?.('waiting for the clusters of other test files to end');
  return acquireLock(name, { holders, onWait, signal: giveUp.signal }).finally(() => clearTimeout(timer));
}

async function countSlots(): Promise<number> {
  const given = process.env['PATRONI_CHAOS_STACKS'];
  if (!given) return countStacks(await readCapacity(), (cores) => cores / CORES_PER_CLUSTER);
  if (/^[1-9]\d{0,2}$/.test(given)) return Number(given);
  throw new UsageError(`PATRONI_CHAOS_STACKS: expected a number from 1 to 999, got ${given}`);
}
