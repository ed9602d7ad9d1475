import type { Action, Effect, EffectOf } from '../../scenario/faults/effect.js';
import type { OpenRemote, Remotes } from '../../infra/remote/remotes.js';
import { kubeRemote } from '../../infra/remote/kube/remote.js';
import { awaitPod } from './await-pod.js';
import { releasePod } from './release-pod.js';
import { deletePod } from './delete-pod.js';
import type { DrillPods } from './pods.js';
import type { FoundTarget } from '../shared/target.js';
import {
  type PodAction,
  notOnPods,
  ON_A_TWIN,
  type PodScene,
  removal,
  killInLab,
  cutPod,
  patroniIn,
  freezeBy,
  killBy,
  endPatroni,
} from './action.js';
import { injectionOnPod } from './inject.js';
import { describePodAction, shownOnPods } from './commands.js';
import { startClientPod } from './client-pod.js';
import { checkReplacements } from './plan.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { EVERYONE } from '../../scenario/faults/target-schema.js';
import { freezeProgram, crashPostgres } from '../scripts/programs.js';
import { readPod } from '../../infra/remote/kube/pod.js';
import { kubeRefOf } from '../../infra/remote/kube/kubectl.js';
import { probesOf } from './probes.js';

export const remoteOfPod: OpenRemote = (ref) => (ref.via === 'kube' ? kubeRemote(ref) : undefined);
export const UNDO_ON_PODS = [awaitPod, releasePod, deletePod];

/** The pods of a cluster as a target. `checkServices` is called once the pod of the load runs. */
export function onPods(
  pods: DrillPods,
  consent: readonly string[],
  checkServices?: (signal?: AbortSignal) => Promise<void>,
): FoundTarget<Action & PodAction> {
  return {
    act: (node, effect, given) => {
      const scene = { ...given, pods };
      const action = podActionOf(node, effect, scene);
      const prepare: Action['prepare'] = async (context) => {
        const now =
          action.by === 'rules' ? podActionOf(node, effect, await withProbesNow(node, scene, context)) : action;
        return injectionOnPod(node, now, scene.tag, context);
      };
      return { ...action, describe: () => describePodAction(node, action, scene), prepare };
    },
    refuse: notOnPods,
    undoKinds: UNDO_ON_PODS,
    remoteOf: remoteOfPod,
    consent,
    take: async (context) => {
      await startClientPod(pods.client, context);
      await checkServices?.(context.signal);
    },
    checkPlan: (plan, scenario) => checkReplacements(plan, scenario, pods),
    shown: shownOnPods(pods),
  };
}

function podActionOf(node: StackNode, effect: Effect, scene: PodScene): PodAction {
  switch (effect.kind) {
    case 'signal':
      return signalInPod(node, effect, scene);
    case 'stop':
      return removal(node, 'deletion', scene);
    case 'restart':
      return removal(node, 'eviction', scene);
    case 'power-off':
      return killInLab(node, scene);
    case 'cut':
      return cutPod(node, effect, effect.from === EVERYONE, scene);
    case 'freeze':
      throw notOnPods('Kubernetes can pause neither a pod nor its own API', ON_A_TWIN);
  }
}

function signalInPod(node: StackNode, { process, signal }: EffectOf<'signal'>, scene: PodScene): PodAction {
  const patroni = patroniIn(node);
  if (process !== 'patroni' && process !== 'postmaster') throw notOnPods(`no signal goes to ${process} there`);
  if (signal === 'keep-down') throw notOnPods('nothing keeps a process down in a pod');
  if (scene.pods.obstacles.signal !== undefined) throw notOnPods(scene.pods.obstacles.signal);
  if (signal === 'stop') return freezeBy(freezeProgram(patroni, process === 'patroni' ? 'itself' : process), process);
  if (process === 'postmaster') return killBy(crashPostgres(patroni).inject, process);
  return endPatroni(node, signal === 'kill' ? 'KILL' : 'TERM', scene);
}

/** A pod that has replaced the planned one may be on another node, with another kubelet. */
async function withProbesNow({ name, ref }: StackNode, scene: PodScene, { remoteOf }: Remotes): Promise<PodScene> {
  const [member, pod] = [scene.pods.members[name], await readPod(kubeRefOf(ref))];
  if (!pod || !member) return scene;
  const members = { [name]: { ...member, probes: await probesOf(pod, remoteOf(ref)) } };
  return { ...scene, pods: { ...scene.pods, members } };
}
