import { nodeOf, type Cluster } from '../../cluster/components/cluster.js';
import { isLeader, patroniStatus, restOf } from '../../cluster/components/patroni/client.js';
import { settleRouters } from '../../cluster/components/routers.js';
import { NotPossibleError } from '../../core/errors.js';
import { post } from '../../core/http.js';
import { timeout } from '../../core/timeouts.js';
import { retry, waitFor, type Seen } from '../../core/wait.js';
import { outcomeOf } from '../../scenario/faults/inject/operation.js';
import { delayedMembers, withoutApplyDelay } from '../config/apply-delay.js';
import { awaitWhole } from '../steps/conditions.js';
import { switchOver } from '../steps/switch-over.js';
import type { Targets } from '../load/targets.js';
import type { RunState } from '../run-state.js';
import type { PartHooks } from './part.js';

/** Has `stack.firstLeader` lead before the load begins. */
export function firstLeader({ options: { settings }, signal }: RunState, name: string): PartHooks {
  return {
    stackReady: ({ cluster, targets }) =>
      cluster.isUserProject
        ? switchTo(name, cluster, targets, signal)
        : withoutApplyDelay(settings, targets, () => makeLeader(cluster, name, signal)),
  };
}

/** As makeLeader, on the user's cluster, where no handover is forced. */
async function switchTo(name: string, cluster: Cluster, targets: Targets, signal: AbortSignal): Promise<void> {
  const { failure } = await switchOver(nodeOf(cluster, name), {
    ...{ cluster, signal, timeoutMs: timeout('firstLeader') },
    readDelayed: () => delayedMembers(targets),
    awaitWhole: () => awaitWhole(cluster, signal).then(() => true),
  });
  if (failure) throw new NotPossibleError(`${name} does not become the first leader: ${failure.text}`);
  await awaitWhole(cluster, signal);
}

/**
 * Hands the lead of a whole cluster to a node, unless it has it, and waits until the cluster is whole again.
 * @throws NotPossibleError if Patroni refuses; EnvironmentError `WAIT_TIMEOUT`
 */
export async function makeLeader(cluster: Cluster, name: string, signal: AbortSignal): Promise<void> {
  const node = nodeOf(cluster, name);
  const leads = async (): Promise<Seen<null>> => {
    const status = await patroniStatus(node);
    return isLeader(status) ? { done: true, value: null } : { done: false, saw: `${status.role}, ${status.state}` };
  };
  if ((await retry(`the role of ${name}`, leads, signal)).done) return;
  // A switchover would take only a synchronous standby. A healthy leader shuts down just as cleanly for a failover.
  const answer = await post(restOf(node), '/failover', JSON.stringify({ candidate: name }), timeout('gracefulStop'));
  const outcome = outcomeOf(answer);
  if (outcome !== 'accepted' && outcome !== 'open') {
    throw new NotPossibleError(`Patroni does not make ${name} the first leader: ${answer.body.trim()}`);
  }
  await waitFor(leads, { what: `${name} as the first leader`, timeoutMs: timeout('firstLeader'), signal });
  await awaitWhole(cluster, signal);
  await settleRouters(cluster, signal);
}
