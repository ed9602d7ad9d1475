import { changing } from '../../cluster/source/edit.js';
import { caveat, type Fix } from '../../deployment/fix.js';
import type { ClusterState } from '../cluster-state.js';
import { ENOUGH_RETRY_TIMEOUT_S, RETRIES_IN_TTL } from '../../verdict/hazards/promises.js';
import { rule, type Found } from '../rule.js';
import { LEAST_LOOP_S, timersOf, type Timers } from '../../verdict/model/patroni-timers.js';
import { setTimers, withMargin } from '../timers.js';

const list = ({ ttlMs, loopWaitMs, retryTimeoutMs }: ClusterState['storedTimes']): string =>
  `ttl ${ttlMs / 1000} s, loop_wait ${loopWaitMs / 1000} s, retry_timeout ${retryTimeoutMs / 1000} s`;

/**
 * Makes the timers fit with the recommended margin. `run` has Patroni's minimums. ttl is the length of a failover, so it
 * grows only where retry_timeout would otherwise fall below `leastRetry`.
 */
function fitTimers(written: Timers, run: Timers, leastRetry: number): Timers {
  const { ttl } = run;
  const loop = Math.max(written.loop_wait, run.loop_wait);
  const wantedRetry = Math.max(written.retry_timeout, run.retry_timeout);
  const fittingRetry = Math.floor((ttl - Math.min(loop, LEAST_LOOP_S)) / RETRIES_IN_TTL);
  const retry = Math.min(wantedRetry, Math.max(leastRetry, fittingRetry));
  return withMargin({ ttl, loop_wait: loop, retry_timeout: retry });
}

function describeCost(run: Timers, now: Timers): string {
  const costs = [
    now.ttl > run.ttl && `A failover takes ${now.ttl - run.ttl} s longer.`,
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
  const { dcsElectionMs = 0, enoughRetryTimeoutS = ENOUGH_RETRY_TIMEOUT_S } = subject.configuration;
  if (!stored) return undefined;
  const run = timersOf(patroni);
  // Only failsafe mode makes a short retry_timeout safe.
  const leastRetry = Math.max(patroni.failsafeMode ? 0 : enoughRetryTimeoutS, Math.ceil(dcsElectionMs / 1000));
  const fit = fitTimers(timersOf(stored.storedTimes), run, leastRetry);
  // A cycle of loop_wait + retry_timeout has to end before the watchdog fires.
  const mostLoop = fit.ttl - fit.retry_timeout - (hasWatchdog ? Math.ceil(watchdogMarginMs / 1000) : 0);
  const now = mostLoop >= LEAST_LOOP_S ? { ...fit, loop_wait: Math.min(fit.loop_wait, mostLoop) } : fit;
  const fix: Fix = {
    edits: setTimers(subject, now),
    preconditions: [caveat('Every node reaches the DCS, and you set the timers in one command.')],
    isTrade: now.ttl > run.ttl || now.retry_timeout < run.retry_timeout || now.loop_wait > run.loop_wait,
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
