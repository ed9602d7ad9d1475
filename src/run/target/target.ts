import type { Cluster } from '../../cluster/components/cluster.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import type { RunState } from '../run-state.js';
import { takeOwnStack } from './own-stack.js';

/** All that the phases of a run do in one way on a stack of our own, and in another on a user's cluster. */
export interface RunTarget {
  /** @throws if this machine cannot reach a route that the scenario takes. */
  requireRoutes?: () => void;
  /** Called as soon as the run has the cluster. */
  onCluster?: (cluster: Cluster) => void;
  remotesOf: (cluster: Cluster) => Remotes;
  /** Waits until an outage would no longer count as part of the one of the run before. */
  keepApart?: () => Promise<void>;
  /** Call it while no fault is in force. It returns false if the run must end. */
  readNewLeader?: (() => Promise<boolean>) | undefined;
  /** Whether the wait for that state may end once the verdict is decided. `isMeasuring`: an outage is still timed. */
  mayEndWait: (what: string, isMeasuring: () => boolean) => boolean;
  /** Whether another run may follow on this cluster. */
  outlivesRun: boolean;
}

/** The target of a run. The code for a user's cluster is loaded only for one. @throws as takeUsersCluster */
export async function takeTarget(run: RunState): Promise<RunTarget> {
  const { project, scenario } = run.options;
  if (project) return (await import('./users-cluster.js')).takeUsersCluster(run, project);
  // The stored scenario of a run on a user's cluster still describes that cluster.
  if (scenario.stack.project) await (await import('../../targets/shared/use-project.js')).requireFit(scenario);
  return takeOwnStack(run);
}
