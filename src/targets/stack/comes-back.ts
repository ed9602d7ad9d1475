import type { StackNode } from '../../cluster/components/cluster.js';
import { patroniStatus } from '../../cluster/components/patroni/client.js';
import { PROCESS_MODELS, type ProcessName } from '../../cluster/components/process-models.js';
import { waitFor } from '../../core/wait.js';
import { runScript } from '../../infra/remote/remotes.js';
import type { FaultContext, Return } from '../../scenario/faults/fault.js';

/** A supervisor restarts a program within this time. What takes longer is left to the wait for the recovery. */
const RESTART_MS = 3000;

/**
 * Whether a program that a signal has ended is back. Only its supervisor starts it, and a user's may not. Patroni has to
 * answer, since its process also runs while it cannot reach its DCS.
 */
export async function returnOf(node: StackNode, process: ProcessName, context: FaultContext): Promise<Return> {
  const name = PROCESS_MODELS[process].title ?? process;
  const look = async () => {
    if (process === 'patroni') await patroniStatus(node);
    else await runScript(context, node, 'processes', `pgrep ${PROCESS_MODELS[process].pgrep}`);
    return { done: true as const, value: true };
  };
  const isBack = await waitFor(look, { what: name, timeoutMs: RESTART_MS, intervalMs: 200 }).catch(() => false);
  const [yes, no] = process === 'patroni' ? ['answers again', 'does not answer'] : ['runs again', 'does not run'];
  return { isBack, text: `${name} ${isBack ? yes : no}` };
}
