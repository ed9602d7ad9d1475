import { changing } from '../../cluster/source/edit.js';
import { caveat, type Fix } from '../../deployment/fix.js';
import type { ClusterState } from '../cluster-state.js';
import { ENOUGH_RETRY_TIMEOUT_S } from '../../verdict/hazards/promises.js';
import { rule, type Found } from '../rule.js';
import { LEAST_LOOP_S, setTimers, timersOf, type Timers } from '../timers.js';

const list = ({ ttlMs, loopWaitMs, retryTimeoutMs }: ClusterState['storedTimes']): string =>
  `ttl ${ttlMs / 1000} s, loop_wait ${loopWaitMs / 1000} s, retry_timeout ${retryTimeoutMs / 1000} s`;

/**
 * Changes as little as makes the timers fit. `run` has Patroni's minimums. ttl stays, since it is the length of a failover.
 * Of the other two the larger one gives way, and both only where one alone would get too short.
 */
function fitting(written: Timers, run: Timers): Timers {
  const { ttl } = run;
  const [loop, retry] = [
    Math.max(written.loop_wait, run.loop_wait),
    Math.max(written.retry_timeout, run.retry_timeout),
  ];
  const timers = (loopWait: number, retryTimeout: number): Timers => ({
    ttl,
    loop_wait: loopWait,
    retry_timeout: retryTimeout,
  });
  if (loop + 2 * retry <= ttl) return timers(loop, retry);
  const [mostLoop, mostRetry] = [ttl - 2 * retry, Math.floor((ttl - loop) / 2)];
  const byLoop = mostLoop >= LEAST_LOOP_S ? timers(mostLoop, retry) : undefined;
  const byRetry = mostRetry >= ENOUGH_RETRY_TIMEOUT_S ? timers(loop, mostRetry) : undefined;
  const third = Math.min(retry, Math.max(ENOUGH_RETRY_TIMEOUT_S, Math.floor(ttl / 3)), Math.floor((ttl - 1) / 2));
  return (loop > retry ? (byLoop ?? byRetry) : (byRetry ?? byLoop)) ?? timers(Math.min(loop, ttl - 2 * third), third);
}

function describeCost(run: Timers, now: Timers): string {
  const costs = [
    now.retry_timeout < run.retry_timeout &&
      `A leader that cannot reach the DCS may demote itself after ${now.retry_timeout} s, instead of ${run.retry_timeout} s.`,
    now.loop_wait > run.loop_wait && `Patroni's loop, which now runs every ${run.loop_wait} s, gets slower.`,
    now.loop_wait < run.loop_wait && `Each Patroni asks the DCS and its PostgreSQL every ${now.loop_wait} s.`,
  ];
  return costs.filter(Boolean).join(' ') || 'None: Patroni runs with these values already.';
}

/** Timers that Patroni does not run as they are written. */
export const storedTimers = rule('timing', (subject) => {
  const { stored } = subject;
  const { patroni, hasWatchdog, watchdogMarginMs = 0 } = subject.configuration;
  if (!stored) return undefined;
  const run = timersOf(patroni);
  const fit = fitting(timersOf(stored.storedTimes), run);
  // A cycle of loop_wait + retry_timeout has to end before the watchdog fires.
  const mostLoop = fit.ttl - fit.retry_timeout - (hasWatchdog ? Math.ceil(watchdogMarginMs / 1000) : 0);
  const now = mostLoop >= LEAST_LOOP_S ? { ...fit, loop_wait: Math.min(fit.loop_wait, mostLoop) } : fit;
  const fix: Fix = {
    edits: setTimers(subject, now),
    preconditions: [caveat('Every node reaches the DCS, and you set the timers in one command.')],
    isTrade: now.retry_timeout < run.retry_timeout || now.loop_wait > run.loop_wait,
    cost: describeCost(run, now),
  };
  const cause = changing(fix.edits).find((edit) => edit.of === 'dynamic');
  const isReplaced = list(stored.storedTimes) !== list(patroni);
  const warn = (text: string): Found => ({
    title: 'ttl, loop_wait and retry_timeout do not fit together',
    severity: isReplaced ? 'advice' : 'outage',
    text,
    cause,
    fix,
  });
  const { ttlMs, loopWaitMs, retryTimeoutMs } = stored.storedTimes;
  const instead = isReplaced ? `Patroni runs with ${list(patroni)} instead` : null;
  if (loopWaitMs + 2 * retryTimeoutMs <= ttlMs)
    return instead === null ? undefined : warn(`one of ${list(stored.storedTimes)} is below its minimum: ${instead}`);
  const sum = `loop_wait ${loopWaitMs / 1000} s + 2 × retry_timeout ${retryTimeoutMs / 1000} s`;
  const risk = instead ?? 'a slow DCS costs the leader its key';
  return warn(`${sum} is more than ttl ${ttlMs / 1000} s: ${risk}`);
});
