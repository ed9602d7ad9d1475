import { timeout } from '../../../core/timeouts.js';
import { waitFor, type Seen } from '../../../core/wait.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { limitContainer, limitTrial, noLimitYet, ownLimits, usageOf, type Usage } from '../limits.js';
import type { RunTrial } from '../trial.js';

const PERIOD_US = 100_000;
/** How long the proof waits for the load to reach the quota. */
const REACHED_WITHIN_MS = 3000;

export const prepareCpu: Prepare<'cpu'> = (nodes, { cores }, context) =>
  Promise.all(nodes.map((node) => limitCpu(node, cores, context)));

export const tryCpu: RunTrial = limitTrial(
  { CpuPeriod: PERIOD_US, CpuQuota: 5000 },
  (now) => periodsOf(now, 'periods') > 0,
);

/**
 * Sets the quota of the CPU scheduler. The proof is a throttled period. Under a light load it is any period, since the
 * scheduler counts them only under a quota.
 * A quota of −1 lifts it; `--cpus 0` would not. The engine refuses a quota where `--cpus` was given.
 */
async function limitCpu(node: StackNode, cores: number, context: FaultContext): Promise<Injection> {
  const { NanoCpus, CpuPeriod, CpuQuota, isOurs } = await ownLimits(node, context);
  if (!isOurs && NanoCpus === 0 && CpuQuota === 0) throw noLimitYet(node, 'cpus');
  const limits =
    NanoCpus > 0
      ? { set: { NanoCpus: Math.round(cores * 1e9) }, lift: { NanoCpus } }
      : {
          set: { CpuPeriod: PERIOD_US, CpuQuota: Math.round(cores * PERIOD_US) },
          lift: { CpuPeriod: CpuPeriod || PERIOD_US, CpuQuota: CpuQuota || -1 },
        };
  return limitContainer(node, limits, context, async (before) => {
    const sinceMs = context.clock.now();
    const look = async (): Promise<Seen<string>> => {
      const now = await usageOf(node, context);
      const added = (key: Counter): number => periodsOf(now, key) - periodsOf(before, key);
      const [held, counted] = [added('throttled_periods'), added('periods')];
      if (held > 0) return { done: true, value: `held up by the quota in ${held} of the first periods of 100 ms` };
      if (counted > 0 && context.clock.now() - sinceMs >= REACHED_WITHIN_MS)
        return { done: true, value: `the quota was applied in ${counted} periods: the load stays below it` };
      return { done: false, saw: 'the scheduler has not applied it' };
    };
    const what = `the quota of ${cores} of a core on ${node.name}`;
    return waitFor(look, { what, timeoutMs: timeout('faultEffective') / 2, signal: context.signal });
  });
}

type Counter = 'periods' | 'throttled_periods';

function periodsOf({ cpu_stats }: Usage, counter: Counter): number {
  return cpu_stats?.throttling_data?.[counter] ?? 0;
}
