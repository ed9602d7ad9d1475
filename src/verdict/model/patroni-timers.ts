import type { EffectiveConfig } from '../../history/events.js';
import { RETRIES_IN_TTL } from '../hazards/promises.js';

/** Which values of ttl, loop_wait and retry_timeout go together (docs/reference/timings.md#recommended-timers). */

/** In seconds. */
export interface Timers {
  ttl: number;
  loop_wait: number;
  retry_timeout: number;
}

/** Patroni raises a smaller ttl to this (docs/dynamic_configuration.rst). */
export const LEAST_TTL_S = 20;
/** No fix makes Patroni ask the DCS more often. */
export const LEAST_LOOP_S = 2;
/** What the least ttl leaves room for. */
export const LEAST_RETRY_S = Math.floor((LEAST_TTL_S - LEAST_LOOP_S) / RETRIES_IN_TTL);

const LOOPS_S = [5, 3, LEAST_LOOP_S];
const TTLS_S = [120, 90, 60, 50, 45, 40, 35, 30, 25, LEAST_TTL_S];

export function timersOf(patroni: Pick<EffectiveConfig['patroni'], 'ttlMs' | 'loopWaitMs' | 'retryTimeoutMs'>): Timers {
  const { ttlMs, loopWaitMs, retryTimeoutMs } = patroni;
  return { ttl: ttlMs / 1000, loop_wait: loopWaitMs / 1000, retry_timeout: retryTimeoutMs / 1000 };
}

/** Lists the shorter timers that may take the place of `old`. None lowers retry_timeout below `leastRetry`. */
export function listShorterTimers(old: Timers, leastRetry: number): Timers[] {
  const loops = [old.loop_wait, ...LOOPS_S.filter((loop) => loop < old.loop_wait)];
  return loops.flatMap((loop) => {
    const justEnough = [old.retry_timeout, leastRetry].map((retry) => loop + RETRIES_IN_TTL * retry);
    const shorter = [...new Set([...TTLS_S, ...justEnough])].filter((ttl) => ttl >= LEAST_TTL_S && ttl < old.ttl);
    return [...(loop < old.loop_wait ? [old.ttl] : []), ...shorter]
      .map((ttl) => ({ ttl, loop_wait: loop, retry_timeout: fitRetry(old, ttl, loop) }))
      .filter(({ retry_timeout: retry }) => retry === old.retry_timeout || retry >= leastRetry);
  });
}

/** A leader has needed the third retry only with a loop_wait of at most a third of retry_timeout. */
function fitRetry(old: Timers, ttl: number, loop: number): number {
  if (ttl === old.ttl && RETRIES_IN_TTL * loop > old.retry_timeout) return old.retry_timeout;
  return Math.min(old.retry_timeout, Math.floor((ttl - loop) / RETRIES_IN_TTL));
}
