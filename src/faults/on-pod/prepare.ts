import type { StackNode } from '../../components/cluster.js';
import { faultOf, type FaultParameters } from '../registry.js';
import { notOnPods, type PodAction, type PodScene } from './action.js';

/**
 * What a step does to a node on Kubernetes; null: the fault's own `prepare` does it.
 * @throws NotPossibleError for a fault that cannot be done there.
 */
export function podActionOf(node: StackNode, step: FaultParameters, scene: PodScene): PodAction | null {
  const fault = faultOf(step);
  if (fault.onPod) return fault.onPod(node, step, scene);
  throw notOnPods(fault.erasesData ? `${step.fault} deletes data` : `${step.fault} needs containers of the harness`);
}
