import type { StackNode } from '../../../cluster/components/cluster.js';
import { readPod } from '../../../infra/remote/kube/pod.js';
import type { Remotes } from '../../../infra/remote/remotes.js';
import { faultOf, type FaultParameters } from '../registry.js';
import { notOnPods, type PodAction, type PodScene } from './action.js';
import { probesOf } from './probes.js';

/**
 * What a step does to a node on Kubernetes; null: the fault's own `prepare` does it.
 * @throws NotPossibleError for a fault that cannot be done there.
 */
export function podActionOf(node: StackNode, step: FaultParameters, scene: PodScene): PodAction | null {
  const fault = faultOf(step);
  if (fault.onPod) return fault.onPod(node, step, scene);
  throw notOnPods(fault.erasesData ? `${step.fault} deletes data` : `${step.fault} needs containers of the harness`);
}

/** As `podActionOf`, at the step. A pod that has replaced the planned one may be on another node, with another kubelet. */
export async function podActionNow(
  node: StackNode,
  step: FaultParameters,
  scene: PodScene,
  { remoteOf }: Remotes,
): Promise<PodAction | null> {
  const planned = podActionOf(node, step, scene);
  const member = scene.pods.members[node.name];
  const pod = planned?.by === 'rules' && node.ref.via === 'kube' ? await readPod(node.ref) : undefined;
  if (!pod || !member) return planned;
  const members = { [node.name]: { ...member, probes: await probesOf(pod, remoteOf(node.ref)) } };
  return podActionOf(node, step, { ...scene, pods: { ...scene.pods, members } });
}
