import { readRecoveryLine } from '../../../history/data.js';
import type { LogLine } from '../../../history/events.js';

/** A pg_rewind that was ended from outside. It empties the files that it copies before it fills them. */
export interface InterruptedRewind {
  /** A clause: "Patroni's own shutdown cancelled its pg_rewind". */
  reason: string;
  evidence: number[];
  /** When the next pg_rewind failed, after which Patroni tries no other; null: none has. */
  failedMs: number | null;
}

/** @param all The lines of one node. A repair that has begun since, or has succeeded, leaves nothing to report. */
export function interruptedRewindIn(all: readonly LogLine[]): InterruptedRewind | null {
  const repaired = all.findLastIndex(({ tag }) => tag === 'rewind-done' || tag.startsWith('basebackup-'));
  const logs = all.slice(repaired + 1);
  const turns = logs.filter((log) => isLaunch(log) || log.tag === 'rewind-failed');
  // A pg_rewind that dies with its node has no exit code.
  const ended = turns.find((log, index) => {
    const next = turns[index + 1];
    return log.line.includes('exit code=-') || (isLaunch(log) && next !== undefined && isLaunch(next));
  });
  const last = turns.at(-1);
  if (!ended || !last || isLaunch(last)) return null;
  // Patroni also cancels it for a forced reinit, which a base backup follows.
  const isCancelled = logs.some(({ tag }) => tag === 'rewind-cancelled');
  const how = isCancelled ? "Patroni's own shutdown cancelled its pg_rewind" : 'its pg_rewind was interrupted';
  if (last.line.includes('exit code=-')) return { reason: how, evidence: [ended.id], failedMs: null };
  const error = logs.findLast(({ tag, t }) => tag === 'rewind-error' && t >= last.t);
  const message = /pg_rewind: (?:error|fatal): (.*?)(?:\\n|$)/.exec(error?.line ?? '')?.[1];
  return {
    reason: `${how}, and the next one failed${message ? ` (${message})` : ''}`,
    evidence: [ended.id, (error ?? last).id],
    failedMs: last.t,
  };
}

function isLaunch({ line }: LogLine): boolean {
  return readRecoveryLine(line)?.mark === 'rewind';
}
