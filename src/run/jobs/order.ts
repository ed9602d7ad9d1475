import { stackKey } from '../stack/stack-pool.js';
import type { Job } from './job.js';

/**
 * Puts jobs that can share a stack one after another, and among them those with the same settings. A job that needs an
 * unused stack begins its group. Otherwise the order stays.
 */
export function inSharingOrder<J extends Job>(jobs: readonly J[]): J[] {
  return [...Map.groupBy(jobs, (job) => job.stackGroup ?? stackKey(job)).values()].flatMap((group) =>
    [...Map.groupBy(group, ({ settings }) => JSON.stringify(settings)).values()]
      .flat()
      .toSorted((a, b) => Number(b.scenario.stack.fresh) - Number(a.scenario.stack.fresh)),
  );
}
