import { remotesOf } from '../../infra/remote/remotes.js';
import { requireRoleForServices } from '../../scenario/file/commands.js';
import type { FoundProject } from '../../targets/shared/target.js';
import { requireFit } from '../../targets/shared/use-project.js';
import type { RunState } from '../run-state.js';
import { keepApart } from '../state/keep-apart.js';
import { followNewLeaders } from '../state/new-leaders.js';
import { protectState } from '../state/protect.js';
import type { RunTarget } from './target.js';

/**
 * The user's own cluster, whose state is read before the run and after it.
 * @throws as requireRoleForServices, requireFit and protectState
 */
export async function takeUsersCluster(run: RunState, project: FoundProject): Promise<RunTarget> {
  const { scenario, engine, stateListener } = run.options;
  if (project.lacksRole) requireRoleForServices(scenario);
  await requireFit(scenario);
  const protection = await protectState(run, project);
  const readNewLeader = followNewLeaders(run, project, protection.before);
  await requireFit(scenario, project);
  return {
    onCluster: protection.restoreRoutesAtEnd,
    remotesOf: (cluster) => remotesOf(engine, { ...cluster, isOwnStack: false }, project.target.remoteOf),
    keepApart: async () => {
      // The run before this one had left a whole cluster when this run's clock began.
      if (stateListener?.hasRun) await keepApart(run, 0);
    },
    readNewLeader,
    // It is always watched until it is whole, and no missed limit is measured at its cost.
    mayEndWait: (what) => what === 'failover',
    outlivesRun: true,
  };
}
