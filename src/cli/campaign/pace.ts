import type { Round } from '../../campaign/campaign.js';
import { wallNow } from '../../core/clock.js';
import { roughly } from '../../report/format.js';

/** Begins to count rounds. Returns a function that takes each one as it ends, and says how often one does, in ms. */
export function paceOfRounds(): (round: Pick<Round, 'startedAt' | 'durationMs'>) => number {
  const startedMs = wallNow().getTime();
  let ended = 0;
  return ({ startedAt, durationMs }) => {
    // With several workers a round ends more often than one takes. Those of before were only waiting to be fetched.
    if (Date.parse(startedAt) > startedMs) ended += 1;
    return ended === 0 ? durationMs : (wallNow().getTime() - startedMs) / ended;
  };
}

/** "about 12 min left", "done". */
export function formatLeft(ms: number): string {
  return ms > 0 ? `about ${roughly(ms)} left` : 'done';
}
