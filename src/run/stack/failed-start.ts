import type { Cluster } from '../../cluster/components/cluster.js';
import type { ChaosError } from '../../core/errors.js';
import { findRemovedNode } from '../../infra/docker/removed.js';
import { NoClusterError } from '../../targets/stack/no-cluster.js';
import { saveLogs } from '../../targets/stack/save-logs.js';
import type { RunState } from '../run-state.js';
import { locateProblems } from './locate-problems.js';
import { quoteSavedLogs } from './quote-saved-logs.js';
import type { RunningStack } from './start-stack.js';
import { awaitFailedStart } from './watch-start.js';
import { createLogSaver } from './save-log.js';

/** Ends the run if a node of a new stack fails for good after the bring-up, and before `signal` is aborted. */
export function watchPreparation(run: RunState, { cluster, used }: RunningStack, signal: AbortSignal): void {
  const { engine, project, settings, scenario } = run.options;
  // A change restarts nodes, and has its own verdict.
  if (!engine || project || used || scenario.change) return;
  const starting = { docker: engine.docker, cluster, settings, wasHealthy: true };
  awaitFailedStart(starting, signal).then(run.crash, () => undefined);
}

/**
 * For a run on our own stack that has ended before its load: saves the logs, and adds the user's line or the nodes'
 * errors to the failure. A stack that never came up has saved its logs already, and has no `cluster`.
 */
export async function explainFailedStart(run: RunState, failure: ChaosError, cluster?: Cluster): Promise<ChaosError> {
  const { engine, project, scenario, topology, file } = run.options;
  const hasLoad = run.recorder.events.some((event) => event.kind === 'phase' && event.phase === 'steady');
  if (!engine || project || hasLoad || failure.code === 'ENGINE_LOST') return failure;
  const logsDir = run.directory.file('logs');
  if (cluster) await saveLogs(engine.docker, cluster.runId, createLogSaver(run));
  const removal = cluster && !run.options.signal.aborted && (await findRemovedNode(engine.docker, cluster.nodes));
  if (removal) return removal;
  if (failure instanceof NoClusterError) return locateProblems(failure, scenario.stack, file);
  const members = topology.services.filter(({ role }) => role === 'patroni').map(({ name }) => name);
  return failure.code === 'WAIT_TIMEOUT' ? quoteSavedLogs(failure, logsDir, members) : failure;
}
