import { describeLack } from '../../infra/remote/kube/rights.js';
import { ApiRefusal, ask } from '../../infra/remote/kube/api.js';
import type { KubeAccess, KubeRef } from '../../infra/remote/kube/kubectl.js';
import { readPod, type Pod } from '../../infra/remote/kube/pod.js';
import { removalRequest } from './requests.js';

/** What is asked before a pod is replaced: once for the plan, and again at the step. It changes nothing. */

interface StatefulSet {
  metadata: { generation: number; deletionTimestamp?: string };
  spec: {
    replicas: number;
    ordinals?: { start?: number };
    updateStrategy: { type: string; rollingUpdate?: { partition?: number } };
  };
  status: { observedGeneration?: number; currentRevision?: string; updateRevision?: string; updatedReplicas?: number };
}

/** Why the pod would not end in order, or would not return as it is; undefined if it would. */
export async function whyNotReplaced(access: KubeAccess, { metadata, spec }: Pod): Promise<string | undefined> {
  const { name, labels, ownerReferences } = metadata;
  const owner = ownerReferences?.find(({ kind }) => kind === 'StatefulSet')?.name;
  if (owner === undefined) return `no StatefulSet would bring ${name} back under its name`;
  if (spec.terminationGracePeriodSeconds === 0)
    return `${name} has a grace period of 0, so its successor could open the data while its PostgreSQL still runs`;
  const set = await readSet(access, owner);
  if (set === 'forbidden')
    return `it is unknown whether ${name} would return with a pending update: ${describeLack(access, ['get statefulsets.apps'])}`;
  if (!set || !wants(set, name)) return `no StatefulSet would bring ${name} back under its name`;
  const { type, rollingUpdate: { partition = 0 } = {} } = set.spec.updateStrategy;
  const { observedGeneration = 0, currentRevision, updateRevision, updatedReplicas = 0 } = set.status;
  // As newVersionedStatefulSetPod of Kubernetes' controller decides.
  const next = indexIn(set, name) < partition ? currentRevision : updateRevision;
  if (next === undefined || labels?.['controller-revision-hash'] !== next)
    return `${name} would return with a pending update of the StatefulSet ${owner}, which no heal undoes`;
  const isRolling = type === 'RollingUpdate' && updatedReplicas < set.spec.replicas - partition;
  return isRolling || observedGeneration < set.metadata.generation
    ? `an update of the StatefulSet ${owner} is under way`
    : undefined;
}

/** Tries the eviction with the API's dry run. Returns its refusal, such as that of a disruption budget. */
export async function whyNotEvicted(access: KubeAccess, { metadata }: Pod): Promise<string | undefined> {
  try {
    await ask(access, removalRequest('trial', metadata.name, metadata.uid));
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiRefusal)) throw error;
    return `the eviction of ${metadata.name} is refused: ${error.message}`;
  }
}

/** Whether a pod was removed on purpose: it is absent, and its StatefulSet is gone or has shrunk. */
export async function isRetired(ref: KubeRef): Promise<boolean> {
  if (ref.pod === undefined || (await readPod(ref))) return false;
  const set = await readSet(ref.access, ref.pod.replace(/-\d+$/, ''));
  return set !== 'forbidden' && !(set && wants(set, ref.pod));
}

async function readSet(access: KubeAccess, name: string): Promise<StatefulSet | 'forbidden' | undefined> {
  try {
    return await ask<StatefulSet>(access, {
      path: `/apis/apps/v1/namespaces/${access.namespace}/statefulsets/${name}`,
    });
  } catch (error) {
    if (!(error instanceof ApiRefusal) || ![403, 404].includes(error.status)) throw error;
    return error.status === 403 ? 'forbidden' : undefined;
  }
}

function indexIn({ spec }: StatefulSet, pod: string): number {
  return Number(pod.split('-').at(-1)) - (spec.ordinals?.start ?? 0);
}

function wants(set: StatefulSet, pod: string): boolean {
  const index = indexIn(set, pod);
  return set.metadata.deletionTimestamp === undefined && index >= 0 && index < set.spec.replicas;
}
