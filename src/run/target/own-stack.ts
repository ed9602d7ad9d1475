import { requireRoutesInReach } from '../../cluster/components/vip/bridge-access.js';
import { remotesOf } from '../../infra/remote/remotes.js';
import type { RunState } from '../run-state.js';
import type { RunTarget } from './target.js';

/** A test cluster that the run starts, or shares with other runs. */
export function takeOwnStack({ options: { engine, topology, scenario, stacks } }: RunState): RunTarget {
  return {
    requireRoutes: () => engine && requireRoutesInReach(engine, topology, scenario.stack.routes),
    remotesOf: (cluster) => remotesOf(engine, { ...cluster, isOwnStack: true }),
    // A missed limit is still measured.
    mayEndWait: (_what, isMeasuring) => !isMeasuring(),
    outlivesRun: stacks !== undefined,
  };
}
