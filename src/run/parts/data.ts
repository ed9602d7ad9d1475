import { NotPossibleError } from '../../core/errors.js';
import { readRecoveryLine } from '../../history/data.js';
import { dataIssues } from '../../scenario/file/data-files.js';
import { dumpNeedsOf } from '../../scenario/file/dumps/dump-needs.js';
import { BackgroundLoad } from '../data/background.js';
import { stateOf } from '../data/database.js';
import { loadData } from '../data/load-data.js';
import { stamp, type RunState } from '../run-state.js';
import type { Targets } from '../load/targets.js';
import { requireDocker } from '../../infra/remote/docker.js';
import type { PartHooks } from './part.js';

/** Loads the data, runs the background load, and measures the database. A user's project brings its own data. */
export function data(run: RunState): PartHooks {
  const { scenario, engine, settings } = run.options;
  const { stack } = scenario;
  const background = stack.background && new BackgroundLoad(run, stack.background);
  const onProgress = (text: string): void => run.record({ kind: 'data-progress', ...stamp(run, 'data'), text });
  return {
    beforeStack: async () => {
      if (stack.project && (stack.data || stack.walToReplay !== undefined))
        throw new NotPossibleError(
          `not done to the project ${stack.project.name}: the data would stay in its database`,
        );
      if (stack.project && (stack.extensions || stack.locales))
        throw new NotPossibleError(
          `not done to the project ${stack.project.name}: its own images decide what is installed`,
        );
      const [issue] = dataIssues(stack);
      if (issue) throw new NotPossibleError(issue.message);
      const { message, warnings } = await dumpNeedsOf(stack);
      if (message !== null) throw new NotPossibleError(message);
      warnings.forEach(onProgress);
    },
    stackReady: async ({ cluster, targets: { direct }, used }) => {
      if (stack.project) return;
      await loadData(stack, {
        docker: requireDocker(engine).docker,
        cluster,
        direct,
        settings,
        used,
        signal: run.signal,
        onProgress,
      });
    },
    loadStarted: ({ cluster, targets }) => background?.start(cluster, Object.keys(targets.direct)[0] ?? ''),
    beforeFaults: ({ targets }) => followDatabase(run, targets),
    beforeDrain: () => background?.stop(),
  };
}

/** Records the leader's size and last checkpoint: now, and after each checkpoint until the first fault. */
async function followDatabase(run: RunState, { direct }: Targets): Promise<void> {
  const node = run.view.lastLeader;
  if (node === null) return;
  const over = new AbortController();
  const signal = AbortSignal.any([run.signal, over.signal]);
  const measure = async (): Promise<void> => {
    const { bytes, redoLsn, maxWalSize } = await stateOf(direct[node], signal);
    run.record({ kind: 'database', ...stamp(run, 'data'), node, bytes, redoLsn, maxWalSize });
  };
  const unsubscribe = run.recorder.subscribe((event) => {
    if (event.kind === 'fault' || (event.kind === 'phase' && event.phase !== 'faults')) {
      unsubscribe();
      over.abort();
    }
    if (event.kind !== 'recovery-log' || event.node !== node) return;
    // The fault may come first.
    if (readRecoveryLine(event.line)?.mark === 'checkpoint-done') measure().catch(() => undefined);
  });
  await measure();
}
