import type { PollRate } from '../../history/poll-rate.js';

/** During an outage, between attempts to write that cost a server nothing. */
const INTERVAL_MS = 8;
/**
 * Before the first fault no outage is measured. Fourteen routes that did not get through on a slow machine made two
 * thousand attempts a second there, and nothing got through any more.
 */
const UNMEASURED_INTERVAL_MS = 200;

/** The interval in ms, at each moment of a run, between attempts of a load that does not get through. */
export function outagePace(intervalMs = INTERVAL_MS, pollRate?: PollRate): () => number {
  return () => (pollRate?.faultsHaveBegun() === false ? UNMEASURED_INTERVAL_MS : intervalMs);
}
