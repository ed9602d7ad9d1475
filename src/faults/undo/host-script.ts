import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor } from '../../core/wait.js';
import { LEASE_S, RELEASE_BY_HAND } from '../../hosts/guard.js';
import type { Remotes } from '../../remote/remotes.js';
import { runOnHost } from '../on-host/run-script.js';
import { defineUndo, type UndoTarget } from './define-undo.js';

export interface HostScript {
  undo: 'host-script';
  script: string;
  /** Prints what is left of the fault. */
  left: string;
  /**
   * Replaces `script` once the run has ended, where the host has a guard. It undoes only what is still armed: days
   * later, a service that does not run may have been stopped on purpose.
   */
  late?: string | undefined;
}

/** Undoes a fault on a host by a script, and proves that nothing is left. */
export const hostScript = defineUndo<HostScript>({
  name: 'host-script',
  order: 'any-time',
  restoresProject: true,
  undo: undoByScript,
  undoOfEndedRun: async (remotes, record) => {
    if (record.late === undefined) return undoByScript(remotes, record);
    const left = await explained(record, runOnHost(remotes, record, `${record.late}\n${record.left}`));
    return left === '' ? 'nothing is left' : `its undo has run; now ${left.split('\n').join(', ')}`;
  },
  leftover: async (remotes, record) => {
    const left = await runOnHost(remotes, record, record.left);
    return left === '' ? null : `on ${record.node}: ${left.split('\n').join(', ')}`;
  },
});

/** Waits for a host that does not answer, as during a boot, but never takes it for healed. */
export async function undoByScript(
  remotes: Remotes,
  record: UndoTarget & Pick<HostScript, 'script' | 'left'>,
  patienceMs = timeout('answer'),
): Promise<string> {
  const attempt = async () => {
    if ((await remotes.remoteOf(record.ref).state()).isGone) return { done: true as const, value: 'it is gone' };
    await runOnHost(remotes, record, record.script);
    const left = await runOnHost(remotes, record, record.left);
    return left === '' ? { done: true as const, value: 'nothing is left' } : { done: false as const, saw: left };
  };
  return explained(
    record,
    waitFor(attempt, { what: `the undo on ${record.node}`, timeoutMs: patienceMs, intervalMs: 500 }),
  );
}

function explained<T>({ ref }: UndoTarget, work: Promise<T>): Promise<T> {
  return work.catch((cause: unknown) => {
    if (ref.via !== 'ssh') throw cause;
    const way = `${ref.id} undoes its faults ${LEASE_S} s after our last contact, or at once by \`${RELEASE_BY_HAND}\` there`;
    throw new Error(`${messageOf(cause)}; ${way}`, { cause });
  });
}
