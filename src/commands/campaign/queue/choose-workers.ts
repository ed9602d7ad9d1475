import { wayOf } from '../../../cluster/topology/programs/way.js';
import { countStacks, readCapacity } from '../../../infra/docker/capacity.js';
import type { Job } from '../../../run/jobs/job.js';
import { hasData } from '../../../scenario/file/data.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import type { Execution } from '../../request/parts.js';
import { estimateRoundMs } from '../estimate.js';
import { isSpread } from './spread-options.js';

/** What decides how many runs fit on a machine. */
interface Workload {
  count: number;
  stacks: readonly Pick<Scenario['stack'], 'tls' | 'programs'>[];
  /** They write less than `run` does. */
  isLight?: boolean;
}

/** Jobs that one executor runs. */
export interface Batch<J extends Job> {
  execution: Execution;
  jobs: J[];
}

/** With all its proxies, poolers and movers of addresses, it does not carry its load beside another cluster. */
const HEAVY_TOPOLOGY = 'routes';

/** Returns the options with as many workers as this machine carries, unless they say where the runs go. */
export async function chooseWorkers(given: Execution, workload: Workload, measure = readCapacity): Promise<Execution> {
  const { workers, ...execution } = given;
  if (isSpread(execution)) return given;
  if (workers !== undefined) return workers > 1 ? given : execution;
  const { count, stacks, isLight = false } = workload;
  if (count < 2 || execution.keep || execution.attach || execution.bail) return execution;
  // A cluster that waits for its key to expire needs little of a core. With TLS and several proxies it needs most of
  // one, since each health check is a handshake.
  const isHeavy = stacks.some((stack) => Boolean(stack.tls) && wayOf(stack).proxies.length > 1);
  const atOnce = Math.min(
    count,
    countStacks(await measure(), (cores) => cores + Number(isLight && !isHeavy)),
  );
  return atOnce > 1 ? { ...execution, workers: atOnce } : execution;
}

/** Returns the jobs that share the machine, the longest first, and then those that need it for themselves. */
export async function planBatches<J extends Job>(
  given: Execution,
  jobs: readonly J[],
  measure = readCapacity,
): Promise<Batch<J>[]> {
  const alone = isSpread(given) ? [] : jobs.filter(needsMachine);
  const shared = jobs.filter((job) => !alone.includes(job));
  const stacks = shared.map(({ scenario }) => scenario.stack);
  const execution = await chooseWorkers(given, { count: shared.length, stacks }, measure);
  if (!isSpread(execution)) return [{ execution, jobs: [...jobs] }];
  const longestFirst = shared.toSorted((a, b) => estimateRoundMs(b, true) - estimateRoundMs(a, true));
  return [{ execution, jobs: longestFirst }, ...(alone.length > 0 ? [{ execution: given, jobs: alone }] : [])];
}

/** The times of data, drivers and services mean something only on a machine of their own. */
function needsMachine({ scenario: { stack, clients } }: Job): boolean {
  return hasData(stack) || clients !== undefined || stack.topology === HEAVY_TOPOLOGY;
}
