import type { Edit } from '../cluster/source/edit.js';
import { RETRIES_IN_TTL } from '../verdict/hazards/promises.js';
import { LEAST_LOOP_S, timersOf, type Timers } from '../verdict/model/patroni-timers.js';
import type { Subject } from './rule.js';

/** Makes room for the retries: first by a shorter loop_wait, then by a longer ttl. */
export function withMargin({ ttl, loop_wait: loop, retry_timeout: retry }: Timers): Timers {
  const fitting = Math.min(loop, Math.max(LEAST_LOOP_S, ttl - RETRIES_IN_TTL * retry));
  return { ttl: Math.max(ttl, fitting + RETRIES_IN_TTL * retry), loop_wait: fitting, retry_timeout: retry };
}

/** Sets each timer that is stored, or run, with another value. */
export function setTimers({ stored, configuration: { patroni } }: Subject, timers: Timers): Edit[] {
  const [run, written] = [timersOf(patroni), timersOf(stored?.storedTimes ?? patroni)];
  return (['ttl', 'loop_wait', 'retry_timeout'] as const)
    .filter((key) => run[key] !== timers[key] || written[key] !== timers[key])
    .map((key) => ({
      of: 'dynamic',
      path: [key],
      value: timers[key],
      ...(written[key] === timers[key] && { isRestated: true }),
    }));
}
