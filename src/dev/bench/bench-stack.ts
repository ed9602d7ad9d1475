import { clockFrom, newClockOrigin, type Clock } from '../../core/clock.js';
import type { PollRate } from '../../history/poll-rate.js';
import type { RecordEvent } from '../../history/events.js';
import { createTables } from '../../run/load/tables.js';
import { targetsOf, workloadOf } from '../../run/load/targets.js';
import { DEFAULT_TOPOLOGY, scenarioSchema } from '../../scenario/file/schema.js';
import type { ClockOffset } from '../../core/clock.js';
import { measureEngineClock } from '../../infra/docker/engine-clock.js';
import { connectEngine, type Engine } from '../../infra/docker/engine.js';
import { ensureImages } from '../../infra/images/images.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import type { ReadyTimes } from '../../targets/stack/ready.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { bringUp, removeStack } from '../../targets/stack/stack.js';
import { loadTopology } from '../../cluster/topology/topology.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import { startWorkload, type Workload } from '../../scenario/workload/workload.js';

/** A stack of the fast profile for a benchmark; taken down after the work, even if that failed. */
export interface BenchStack {
  engine: Engine;
  cluster: Cluster;
  clock: Clock;
  engineClock: ClockOffset;
  times: ReadyTimes;
  /** Starts the default load; its events go to `record`. */
  load(record: RecordEvent, pollRate?: PollRate): Promise<Workload>;
}

/** The default load of a scenario. */
export const DEFAULT_LOAD = scenarioSchema.parse({
  name: 'bench',
  title: 'bench',
  expect: { leader: 'any', writeOutage: 'any' },
}).load;

export async function withStack<T>(
  work: (stack: BenchStack) => Promise<T>,
  changed: Partial<StackSettings> = {},
  topologyName = DEFAULT_TOPOLOGY,
): Promise<T> {
  const engine = await connectEngine();
  const topology = await loadTopology(topologyName);
  const images = await ensureImages(engine, { composeFiles: [topology.composeFile] });
  const settings = { ...(await loadProfile('fast')), ...changed };
  const signal = new AbortController().signal;
  const options = { engine, images, topology, settings, keep: false, seed: 1, signal };
  const { cluster, times } = await bringUp(options);
  const origin = newClockOrigin();
  try {
    return await work({
      engine,
      cluster,
      clock: clockFrom(origin),
      engineClock: await measureEngineClock(engine),
      times,
      load: async (record, pollRate) => {
        const targets = targetsOf(cluster);
        await createTables(targets);
        const config = { ...workloadOf(DEFAULT_LOAD, targets, { seed: 1, poolsTransactions: false }), clock: origin };
        const crash = (error: Error) => {
          throw error;
        };
        return startWorkload(config, record, crash, pollRate);
      },
    });
  } finally {
    await removeStack(engine, cluster.runId);
  }
}
