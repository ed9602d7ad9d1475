import type { Executor, Job, JobContext } from '../../run/jobs/job.js';
import { withLocalExecutor, type LocalOptions } from '../../run/jobs/local.js';
import { runImageNeeds } from '../../run/stack/image-needs.js';
import { isSpread, refuseFilesElsewhere, refuseSourceElsewhere, type SpreadOptions } from './queue/spread-options.js';
import type { TargetOptions } from '../../targets/shared/target.js';

export type ExecutorOptions = LocalOptions & TargetOptions & SpreadOptions;

/**
 * Calls `use` with the executor that the options ask for, local or on the queue, made ready for jobs like `jobs`.
 * @throws as withLocalExecutor and withWorkers
 */
export async function withExecutor<T>(
  options: ExecutorOptions,
  { jobs, signal, log }: JobContext & { jobs: readonly Job[] },
  use: (executor: Executor) => Promise<T>,
): Promise<T> {
  const context = { needs: runImageNeeds(jobs), signal, log };
  if (!isSpread(options)) return withLocalExecutor(options, context, use);
  for (const { scenario } of jobs) refuseSourceElsewhere(options, scenario.stack.patroniSource);
  for (const { scenario } of jobs) refuseFilesElsewhere(options, scenario.stack);
  // Loaded here, so that a local stack begins to come up sooner.
  const { withQueueExecutor } = await import('./queue/queue-executor.js');
  return withQueueExecutor(options, context, use);
}
