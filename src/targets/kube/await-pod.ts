import { timeout } from '../../core/timeouts.js';
import { waitFor, within, type Seen } from '../../core/wait.js';
import { ask } from '../../infra/remote/kube/api.js';
import { describeWait, readPod } from '../../infra/remote/kube/pod.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import { powerOn } from '../scripts/power-switch.js';
import { runOnHost } from '../scripts/run-script.js';
import { awaitUnlessRetired, type Awaited } from './answer.js';
import { defineUndo, nothingLeft } from '../../scenario/faults/undo/define-undo.js';

export interface AwaitPod extends Awaited {
  undo: 'await-pod';
  /** In the lab: the command that starts its node, or the etcd of the API. */
  powerOn?: string | undefined;
}

/** Waits for a pod that Kubernetes brings back by itself, or for the API. A run then asks the program in `afterHeal`. */
export const awaitPod = defineUndo<AwaitPod>({
  name: 'await-pod',
  order: 'any-time',
  restoresProject: true,
  undo: async (remotes, record) => {
    if (record.powerOn !== undefined) await powerOn(record.powerOn);
    await awaitAnswer(remotes, record.ref);
    return 'it runs again';
  },
  undoOfEndedRun: async (remotes, record) => {
    if (record.powerOn !== undefined) await powerOn(record.powerOn);
    return awaitUnlessRetired(remotes, record);
  },
  describeLeft: ({ ref }) => `${ref.id}: it has not come back. See \`kubectl describe\`.`,
  leftover: nothingLeft,
});

/** A pod's status proves nothing: that of a dead node stays as it was. */
export async function answers(remotes: Remotes, ref: NodeRef, timeoutMs: number): Promise<boolean> {
  const asked =
    ref.via === 'kube' && ref.pod === undefined
      ? ask(ref.access, { path: 'pods?limit=1' }, timeoutMs)
      : runOnHost(remotes, { ref }, 'true', timeoutMs);
  // After its timeout, a remote tries to kill the command. On a dead node that takes a further, longer timeout.
  return within(asked, ref.id, timeoutMs).then(
    () => true,
    () => false,
  );
}

export function awaitAnswer(remotes: Remotes, ref: NodeRef, signal?: AbortSignal): Promise<null> {
  const look = async (): Promise<Seen<null>> => {
    if (ref.via === 'kube' && ref.pod !== undefined && (await remotes.remoteOf(ref).state()).is === 'down')
      return { done: false, saw: describeWait(await readPod(ref), ref.container) };
    return (await answers(remotes, ref, 3000)) ? { done: true, value: null } : { done: false, saw: 'no answer' };
  };
  return waitFor(look, { what: `${ref.id} to run again`, timeoutMs: timeout('hostBoot'), intervalMs: 500, signal });
}
