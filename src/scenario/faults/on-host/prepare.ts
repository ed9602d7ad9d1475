import type { StackNode } from '../../../cluster/components/cluster.js';
import type { FaultContext, Injection } from '../fault.js';
import { faultOf, type FaultParameters } from '../registry.js';
import { EVERYONE } from '../target-schema.js';
import { notOnHosts, type HostAction, type HostScene } from './action.js';
import { injectionOf } from './inject.js';
import { withSideEffects } from './side-effects.js';
import { injectionOnPod } from '../on-pod/inject.js';
import { podActionNow } from '../on-pod/prepare.js';

/**
 * What a step does to a node by scripts; null: the fault's own `prepare` does it.
 * @throws NotPossibleError for a fault that cannot be done on a host.
 */
export function actionOf(node: StackNode, step: FaultParameters, scene: HostScene): HostAction | null {
  const fault = faultOf(step);
  const action = fault.onHost?.(node, step, scene);
  if (action !== undefined) return action && withSideEffects(action, node, scene);
  if (!scene.cluster.drill) return null;
  throw notOnHosts(fault.erasesData ? `${step.fault} deletes data` : `${step.fault} needs containers of the harness`);
}

/** The injections of a step, whatever its nodes run on. A fault on a whole host is done once. */
export async function prepareFault(
  targets: readonly StackNode[],
  step: FaultParameters,
  context: FaultContext,
): Promise<Injection[]> {
  const { cluster } = context;
  const { pods, nodes } = cluster;
  const isDrill = (cluster.drill ?? pods) !== undefined;
  const peers = isDrill && 'from' in step && step.from !== EVERYONE ? await context.resolve(step.from) : [];
  const injections: Injection[] = [];
  const others: StackNode[] = [];
  for (const node of targets) {
    if (injections.some(({ alsoHits }) => alsoHits?.includes(node))) continue;
    const tag = isDrill ? tagOf(context.newTag()) : '';
    const onPod = pods && (await podActionNow(node, step, { nodes, pods, tag, peers }, context));
    const action = pods ? null : actionOf(node, step, { cluster, tag, peers });
    if (onPod) injections.push(await injectionOnPod(node, onPod, tag, context));
    else if (action) injections.push(injectionOf(node, action, tag, context));
    else others.push(node);
  }
  return [...injections, ...(others.length > 0 ? await faultOf(step).prepare(others, step, context) : [])];
}

/** `patroni-chaos-1a2b3c4d-7t` becomes `0007_1a2b3c4d`, which sorts by time and fits the name of a chain. */
function tagOf(tag: string): string {
  const [run = '', number = ''] = tag.split('-').slice(-2);
  return `${number.slice(0, -1).padStart(4, '0')}_${run.replaceAll(/\W/g, '')}`;
}
