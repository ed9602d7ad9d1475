import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { ask } from '../../infra/remote/kube/api.js';
import { readPod, type Labels } from '../../infra/remote/kube/pod.js';
import { removalRequest } from './requests.js';
import { defineUndo, nothingLeft } from '../../scenario/faults/undo/define-undo.js';

export interface DeletePod {
  undo: 'delete-pod';
  /** A pod of that name without them is another drill's. */
  annotations: Labels;
}

/** Removes the pod of the load. */
export const deletePod = defineUndo<DeletePod>({
  name: 'delete-pod',
  order: 'any-time',
  restoresProject: true,
  undo: (_remotes, { ref, annotations }) => {
    if (ref.via !== 'kube') throw new Error(`${ref.id} is not a pod`);
    const look = async (): Promise<Seen<string>> => {
      const { metadata } = (await readPod(ref)) ?? {};
      if (!metadata || Object.entries(annotations).some(([key, value]) => metadata.annotations?.[key] !== value))
        return { done: true, value: 'the pod of the load is gone' };
      if (metadata.deletionTimestamp === undefined)
        await ask(ref.access, removalRequest('deletion', metadata.name, metadata.uid));
      return { done: false, saw: 'it is terminating' };
    };
    return waitFor(look, { what: `the end of the pod ${ref.id}`, timeoutMs: timeout('faultHealed'), intervalMs: 250 });
  },
  describeLeft: ({ ref }) => `${ref.id}: the pod of the load. It ends by itself, and can be deleted.`,
  leftover: nothingLeft,
});
