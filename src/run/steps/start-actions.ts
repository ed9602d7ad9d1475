import { join } from 'node:path';
import { nodeOf } from '../../cluster/components/cluster.js';
import { seededRandom } from '../../core/random.js';
import { healAtEnd } from '../state/heal-at-end.js';
import { Actions, type ActionContext } from '../../scenario/steps/actions.js';
import { startSurge } from '../../scenario/workload/surge.js';
import { delayedMembers, withoutApplyDelay } from '../config/apply-delay.js';
import { awaitConfig } from '../config/await-config.js';
import { operationsOf } from './change.js';
import { allowanceForData } from '../data/database.js';
import { logReader } from '../observe/read-log.js';
import type { LoadedStack } from '../parts/part.js';
import type { RunState } from '../run-state.js';
import { workloadOf } from '../load/targets.js';
import { tryLeader } from './try-leader.js';

/** Gives the steps of a run their means. What they leave is ended and undone, however the run ends. */
export function startActions(run: RunState, stack: LoadedStack, readNewLeader?: () => Promise<boolean>): Actions {
  const { clock, signal, view, recorder } = run;
  const { scenario, seed } = run.options;
  const readDelayed = (): Promise<string[]> => delayedMembers(stack.targets);
  const context: ActionContext = {
    ...stack.remotes,
    cluster: stack.cluster,
    clock,
    signal,
    startSurge: (size) => {
      const { readWrite, readOnly } = workloadOf(scenario.load, stack.targets, { seed, poolsTransactions: true });
      const target = { ...(size.port === 'write' ? readWrite : readOnly), applicationName: 'patroni-chaos surge' };
      return startSurge(target, size, { signal, random: seededRandom(seed) });
    },
    readLog: (node, sinceMs) => {
      let read: (() => Promise<string[]>) | undefined;
      return async () => {
        const { offset, unc } = await stack.remotes.remoteOf(nodeOf(stack.cluster, node).ref).clock();
        read ??= logReader(join(run.directory.file('logs'), `${node}.log`), clock.toWall(sinceMs) + offset - unc);
        return read();
      };
    },
    awaitConfig: (members, patch, timeoutMs) => awaitConfig(run, stack, { members, patch, timeoutMs }),
    operations: () => operationsOf(run, stack.cluster),
    tryLeader: (node, timeoutMs) =>
      withoutApplyDelay(run.options.settings, stack.targets, () =>
        tryLeader(
          { ...context, view, recorder, readDelayed, readNewLeader },
          node,
          timeoutMs + allowanceForData(recorder.events),
        ),
      ),
  };
  const actions = new Actions(context, stack.injector, stack.journal, run.record);
  run.cleanup.add('the faults', () => healAtEnd(run, actions, stack));
  return actions;
}
