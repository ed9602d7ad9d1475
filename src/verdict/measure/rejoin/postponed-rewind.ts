import type { LogLine } from '../../../history/events.js';

/**
 * Whether Patroni is going to try the node's last failed pg_rewind again. It does so only if the source had become
 * unreachable (postgresql/rewind.py, execute).
 * @param logs The lines of one node.
 */
export function isRewindPostponed(logs: readonly LogLine[]): boolean {
  return logs.findLast(({ tag }) => tag === 'rewind-failed' || tag === 'rewind-postponed')?.tag === 'rewind-postponed';
}
