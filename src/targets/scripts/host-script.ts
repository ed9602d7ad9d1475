import type { AskedProgram } from '../../cluster/components/host.js';
import { programTitle } from '../../cluster/components/process-models.js';
import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { isAnswering } from '../inspect/answer.js';
import { LEASE_S, RELEASE_BY_HAND } from './guard.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import { runOnHost } from './run-script.js';
import { defineUndo, type UndoTarget } from '../../scenario/faults/undo/define-undo.js';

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
  /** The programs that have to answer before it counts as healed. */
  asked?: readonly AskedProgram[];
  /** How long the undo may take, if longer than an answer. */
  patienceMs?: number | undefined;
}

/** Undoes a fault on a host by a script, and proves that nothing is left. */
export const hostScript = defineUndo<HostScript>({
  name: 'host-script',
  order: 'any-time',
  restoresProject: true,
  undo: (remotes, record) => undoByScript(remotes, record, record.patienceMs),
  undoOfEndedRun: async (remotes, record) => {
    if (record.late === undefined) await undoByScript(remotes, record);
    else await explained(record, runOnHost(remotes, record, record.late));
    return awaitAnswersLate(remotes, record);
  },
  describeLeft: ({ ref }) =>
    `${ref.id}: its faults. It undoes them ${LEASE_S} s after the harness's last contact, or at once by \`${RELEASE_BY_HAND}\`.`,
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

type Healing = UndoTarget & Pick<HostScript, 'left' | 'asked'>;

/**
 * Waits until nothing is left of a fault, and the programs that it hit answer. A unit that runs shows nothing: its
 * program may still be shutting down, or be about to fail again. Returns the proof.
 */
export function awaitAnswers(remotes: Remotes, record: Healing, timeoutMs: number): Promise<string> {
  const { asked = [] } = record;
  const look = async (): Promise<Seen<string>> => {
    if ((await remotes.remoteOf(record.ref).state()).isGone) return { done: true, value: 'it is gone' };
    const left = await runOnHost(remotes, record, record.left);
    if (left !== '') return { done: false, saw: left.split('\n').join(', ') };
    const answers = await Promise.all(asked.map(isAnswering));
    const silent = asked.filter((_program, index) => !answers[index]);
    if (silent.length > 0) return { done: false, saw: `no answer from ${titlesOf(silent)}` };
    const value = asked.length > 0 ? `${titlesOf(asked)} ${asked.length > 1 ? 'answer' : 'answers'} again` : '';
    return { done: true, value: value || 'nothing is left' };
  };
  return waitFor(look, { what: `${record.node} to be back`, timeoutMs, intervalMs: 500 });
}

/** As `awaitAnswers`, for a run that has ended. */
export function awaitAnswersLate(remotes: Remotes, record: Healing): Promise<string> {
  return awaitAnswers(remotes, record, timeout('faultHealed')).catch((cause: unknown) => {
    throw new Error(`${messageOf(cause)}; start it there, since it may have been stopped on purpose`, { cause });
  });
}

export function titlesOf(programs: readonly AskedProgram[]): string {
  return programs.map(({ name }) => programTitle(name === 'postmaster' ? 'postgresql' : name)).join(', ');
}

function explained<T>({ ref }: UndoTarget, work: Promise<T>): Promise<T> {
  return work.catch((cause: unknown) => {
    if (ref.via !== 'ssh') throw cause;
    const way = `${ref.id} undoes its faults ${LEASE_S} s after the harness's last contact, or at once by \`${RELEASE_BY_HAND}\` there`;
    throw new Error(`${messageOf(cause)}; ${way}`, { cause });
  });
}
