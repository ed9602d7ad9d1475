import type { ClusterState } from '../cluster-state.js';
import type { Rule, Warning } from '../rule.js';

const list = ({ ttlMs, loopWaitMs, retryTimeoutMs }: ClusterState['storedTimes']): string =>
  `ttl ${ttlMs / 1000} s, loop_wait ${loopWaitMs / 1000} s, retry_timeout ${retryTimeoutMs / 1000} s`;

/** Timers that Patroni does not run as they are written. */
export const storedTimers: Rule = ({ stored, configuration: { patroni } }) => {
  if (!stored) return [];
  const warn = (text: string): Warning[] => [{ about: 'timing', text, cause: { of: 'dynamic', path: ['ttl'] } }];
  const { ttlMs, loopWaitMs, retryTimeoutMs } = stored.storedTimes;
  const instead = list(stored.storedTimes) === list(patroni) ? null : `Patroni runs with ${list(patroni)} instead`;
  if (loopWaitMs + 2 * retryTimeoutMs <= ttlMs)
    return instead === null ? [] : warn(`one of ${list(stored.storedTimes)} is below its minimum: ${instead}`);
  const sum = `loop_wait ${loopWaitMs / 1000} s + 2 × retry_timeout ${retryTimeoutMs / 1000} s`;
  const risk = instead ?? 'a slow DCS costs the leader its key';
  return warn(`${sum} is more than ttl ${ttlMs / 1000} s: ${risk}; store values that fit`);
};
