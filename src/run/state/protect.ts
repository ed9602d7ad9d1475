import type { Cluster } from '../../cluster/components/cluster.js';
import type { Stake } from '../../cluster/state/kind.js';
import type { Obstacle, StateReading } from '../../cluster/state/reading.js';
import { differencesOf, refuseState } from '../../cluster/state/registry.js';
import { timeout } from '../../core/timeouts.js';
import { isLacking, stakesOf, whyNotConsented } from '../../targets/shared/stakes.js';
import type { FoundProject } from '../../targets/shared/target.js';
import { stamp, type RunState } from '../run-state.js';
import { readUntil } from './read-until.js';
import { restoreRoutes } from './restore-routes.js';

/** Hears of the state of a user's cluster, over all runs of a command. */
export interface StateListener {
  readonly hasRun: boolean;
  /** Called before a run is allowed or refused. */
  onStakes: (stakes: readonly Stake[]) => void;
  /** Called after Ctrl-C, as soon as the heal is over. `none`: no fault was in force. */
  onHeal: (outcome: 'undone' | 'none' | 'failed') => void;
  /** Called before a switchover that ends the outage of a route. */
  onRestore: (leader: string, first: string) => void;
  /** Called at the end of a run that was allowed, however it has ended. */
  onReadings: (before: StateReading, after: StateReading) => void;
}

interface Protection {
  /** The reading with which the run begins. */
  before: StateReading;
  /** Call it once the run has taken the cluster, so that it still has the lease when it switches back. */
  restoreRoutesAtEnd: (cluster: Cluster) => void;
}

/**
 * Reads the state of a user's cluster anew for each run, since it may have changed during the one before. Reads it
 * again after all else of the run has ended.
 * @throws NotPossibleError for a run that can cost something without consent; and as `refuseState`.
 */
export async function protectState(run: RunState, project: FoundProject): Promise<Protection> {
  const { clock, signal } = run;
  const { scenario, stateListener } = run.options;
  // Only what an earlier run has unsettled is waited for.
  const waitMs = stateListener?.hasRun ? timeout('stateSettled') : 0;
  const before = await readUntil(project, { clock, signal, waitMs }, (state) => {
    refuseState(state, project.scope);
    const lacking = stakesOf(scenario, project, state).filter((stake) => isLacking(stake, project.target.consent));
    return lacking.length === 0 || lacking.some(({ mayPass }) => !mayPass);
  });
  const stakes = stakesOf(scenario, project, before);
  stateListener?.onStakes(stakes);
  const refusal = whyNotConsented(stakes, scenario, project);
  if (refusal) throw refusal;
  let whyNotRestored: Obstacle[] | undefined;
  run.cleanup.add("the reading of the cluster's state", async () => {
    // After Ctrl-C, members may still be starting.
    const isWhole = (state: StateReading): boolean =>
      state.unread.length <= before.unread.length &&
      Boolean(state.dcs?.leader) &&
      differencesOf(before, state).every(({ kind }) => kind !== 'replicas');
    const hasBroken = run.recorder.events.some((event) => event.kind === 'phase' && event.phase === 'faults');
    const after = await readUntil(project, { clock, waitMs: hasBroken ? timeout('caughtUp') : 0 }, isWhole);
    if (after.deadRoutes) after.deadRoutes = { ...after.deadRoutes, whyNotRestored };
    run.record({ kind: 'state-compared', ...stamp(run, 'runner'), differences: differencesOf(before, after) });
    stateListener?.onReadings(before, after);
  });
  const restoreRoutesAtEnd = (cluster: Cluster): void =>
    run.cleanup.add('the switchover back', async () => {
      whyNotRestored = await restoreRoutes(run, cluster, project, before);
    });
  return { before, restoreRoutesAtEnd };
}
