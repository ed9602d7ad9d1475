import type { ClusterState } from '../cluster-state.js';
import type { Fix, Rule, Warning } from '../rule.js';
import { setTimers, timersOf, withMargin } from '../timers.js';

const list = ({ ttlMs, loopWaitMs, retryTimeoutMs }: ClusterState['storedTimes']): string =>
  `ttl ${ttlMs / 1000} s, loop_wait ${loopWaitMs / 1000} s, retry_timeout ${retryTimeoutMs / 1000} s`;

/** Timers that Patroni does not run as they are written. */
export const storedTimers: Rule = (subject) => {
  const { stored } = subject;
  const { patroni } = subject.configuration;
  if (!stored) return [];
  const now = withMargin(timersOf(patroni));
  const fix: Fix = {
    edits: setTimers(subject, now),
    preconditions: ['Every node reaches the DCS, and you set the timers in one command.'],
    cost: `A failover waits up to ${now.ttl} s for the key of a dead leader.`,
  };
  const warn = (text: string): Warning[] => [
    {
      about: 'timing',
      severity: list(stored.storedTimes) === list(patroni) ? 'outage' : 'advice',
      text,
      cause: { of: 'dynamic', path: ['ttl'] },
      fix,
    },
  ];
  const { ttlMs, loopWaitMs, retryTimeoutMs } = stored.storedTimes;
  const instead = list(stored.storedTimes) === list(patroni) ? null : `Patroni runs with ${list(patroni)} instead`;
  if (loopWaitMs + 2 * retryTimeoutMs <= ttlMs)
    return instead === null ? [] : warn(`one of ${list(stored.storedTimes)} is below its minimum: ${instead}`);
  const sum = `loop_wait ${loopWaitMs / 1000} s + 2 × retry_timeout ${retryTimeoutMs / 1000} s`;
  const risk = instead ?? 'a slow DCS costs the leader its key';
  return warn(`${sum} is more than ttl ${ttlMs / 1000} s: ${risk}`);
};
