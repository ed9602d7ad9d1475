import type { LogLine } from '../../../history/events.js';
import { lsnBytes } from '../../../core/lsn.js';

/** Patroni logs this whenever it checks whether a node needs a rewind, which it does only if it may repair one. */
export const REWIND_CHECK = /Local timeline=\d+ lsn=([\dA-F]+\/[\dA-F]+)/;
const REPLAYED = /before current recovery point ([\dA-F]+\/[\dA-F]+)/;

/** Whether Patroni's last check for a rewind went by less WAL than the diverged node then replayed. */
export function wasCheckedTooEarly(logs: readonly LogLine[]): boolean {
  const index = logs.findLastIndex(({ line }) => REWIND_CHECK.test(line));
  const since = logs.slice(index + 1);
  if (since.some(({ tag }) => tag === 'rewind-start' || tag === 'basebackup-start')) return false;
  const checked = lsnBytes(REWIND_CHECK.exec(logs[index]?.line ?? '')?.[1]);
  const replayed = lsnBytes(since.flatMap(({ line }) => REPLAYED.exec(line)?.[1] ?? []).at(-1));
  return checked !== null && replayed !== null && checked < replayed;
}
