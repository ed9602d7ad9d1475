import type { ArchiverOutcome } from '../../history/cluster-state.js';
import type { StateReading } from './reading.js';
import { failingArchive } from './wal-troubles.js';

/** The archiver tries a file three times in a row. A failure this much later is a new attempt, and no passing trouble. */
const SECOND_ATTEMPT_MS = 15_000;
/** It makes that attempt after a minute at the latest (PGARCH_AUTOWAKE_INTERVAL). */
export const LONGEST_ARCHIVER_MS = 75_000;
const POLL_MS = 1000;

interface Time {
  now: () => number;
  sleep: (ms: number) => Promise<void>;
}

/**
 * Reads a new leader until its archiver has shown whether it works. That needs no write of ours, since a promotion
 * leaves it the history file of the new timeline. Undefined if the member is no primary.
 * @param read Returns the parts `server` and `archiver` of that member alone.
 */
export async function awaitArchiver(
  read: () => Promise<StateReading>,
  { now, sleep }: Time,
): Promise<ArchiverOutcome | undefined> {
  const beganMs = now();
  let firstCount: number | undefined;
  for (let isFirst = true; ; isFirst = false) {
    if (!isFirst) await sleep(POLL_MS);
    const askedMs = now() - beganMs;
    const {
      members: [member = { name: '' }],
      unread,
    } = await read();
    const { server, archiver } = member;
    if (!server || !archiver) {
      const reason = unread.find((one) => one.member === member.name)?.reason ?? '';
      if (askedMs >= LONGEST_ARCHIVER_MS) return { outcome: 'unread', reason };
      continue;
    }
    if (server.inRecovery) return undefined;
    if (archiver.mode === 'off') return { outcome: 'off' };
    const [trouble] = failingArchive(member);
    const isWaiting = archiver.queue ? archiver.queue.files > 0 : trouble !== undefined;
    if (!isWaiting || archiver.archivedCount > (firstCount ??= archiver.archivedCount)) return { outcome: 'works' };
    const hasFailedAgain = askedMs - (archiver.lastFailedAgoMs ?? Infinity) >= SECOND_ATTEMPT_MS;
    if (hasFailedAgain || askedMs >= LONGEST_ARCHIVER_MS)
      return { outcome: 'fails', failedWal: trouble?.failedWal ?? null, waitingFiles: archiver.queue?.files };
  }
}
