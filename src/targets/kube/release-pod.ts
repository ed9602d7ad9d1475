import { shellQuoted } from '../../core/shell.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { LEASE_S, UNDONE_BY_GUARD } from '../scripts/guard.js';
import { describeWait, readPod, statusOf } from '../../infra/remote/kube/pod.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import { runOnHost } from '../scripts/run-script.js';
import { awaitUnlessRetired, type Awaited } from './answer.js';
import { defineUndo, nothingLeft, type UndoTarget } from '../../scenario/faults/undo/define-undo.js';
import { kubeRefOf } from '../../infra/remote/kube/kubectl.js';

export interface ReleasePod extends Awaited {
  undo: 'release-pod';
  uid: string;
  /** The one with the guard: Patroni's, or an ephemeral one. */
  container: string;
  /** Runs the guard's undo, and prints what is left. */
  release: string;
  /** The file by which the guard says that it has run the undo by itself. */
  expired: string;
}

/** Undoes a fault in a pod through its guard, and proves that nothing is left. A run then asks the program in `afterHeal`. */
export const releasePod = defineUndo<ReleasePod>({
  name: 'release-pod',
  order: 'any-time',
  restoresProject: true,
  undo: release,
  undoOfEndedRun: async (remotes, record) =>
    `${await release(remotes, record)}; ${await awaitUnlessRetired(remotes, record)}`,
  describeLeft: ({ ref }) => `${ref.id}: its fault. It undoes it ${LEASE_S} s after the harness's last contact.`,
  leftover: nothingLeft,
});

function release(remotes: Remotes, record: UndoTarget & ReleasePod): Promise<string> {
  const { uid, container } = record;
  const ref = kubeRefOf(record.ref);
  const isEphemeral = container !== ref.container;
  const script = `[ ! -e ${shellQuoted(record.expired)} ] || echo '${UNDONE_BY_GUARD}'\n${record.release}`;
  const attempt = async (): Promise<Seen<string>> => {
    const pod = await readPod(ref);
    if (pod?.metadata.uid !== uid) return { done: true, value: 'it went with its pod' };
    const { running, terminated } = statusOf(pod, container)?.state ?? {};
    if (isEphemeral && terminated?.exitCode === 0) return { done: true, value: UNDONE_BY_GUARD };
    if (isEphemeral && terminated)
      return { done: false, saw: `${container} ended with ${describeWait(pod, container)}` };
    // An ephemeral container that has not started has set no rule, and a process ends with its container.
    if (!running) return { done: true, value: 'nothing is left' };
    const left = await runOnHost(remotes, { ref: { ...ref, container } }, script, timeout('answer'));
    return left === '' || left === UNDONE_BY_GUARD
      ? { done: true, value: left || 'nothing is left' }
      : { done: false, saw: left };
  };
  const way = `its guard undoes it ${LEASE_S} s after the harness's last contact; if the data is on a claim, deleting the pod ${ref.id} does so too`;
  return waitFor(attempt, {
    what: `the undo on ${record.node}`,
    timeoutMs: timeout('faultHealed'),
    intervalMs: 500,
    onTimeout: () => way,
  });
}
