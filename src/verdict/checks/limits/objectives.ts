import { Comparison } from '../../../core/comparison.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import { formatObjective, type UserOptions } from '../../../scenario/file/user-options.js';
import type { Check } from '../result.js';
import type { Expect, Limit } from '../../model/limit.js';

/** `--rto` and `--rpo` as expectations. */

/** The limit that an RTO puts on an outage, and on the time for which a client or a session cannot write. */
function limitOutage(rtoMs: number): Comparison {
  return new Comparison('<=', Math.ceil(rtoMs), `<= ${formatObjective(rtoMs)}${rtoMs === 0 ? 's' : ''}`, '--rto');
}

/** The default of primary_start_timeout. An outage that outlasts it counts as one that only a person ends. */
const LONGEST_HOLD_MS = 300_000;

/** How long a fault has to last, so that a run shows whether an outage or a hang misses the RTO; 0 without one. */
export function beyondRtoMs(rtoMs: number | undefined): number {
  return rtoMs === undefined ? 0 : Math.min(rtoMs + 2000, LONGEST_HOLD_MS);
}

/** The limit that an RPO puts on lost writes: a span of time, or a count of 0. */
function limitLoss(rpoMs: number): Comparison {
  if (rpoMs === 0) return new Comparison('=', 0, 0, '--rpo');
  return new Comparison('<=', rpoMs, `<= ${formatObjective(rpoMs)}`, '--rpo');
}

/** Returns the limits of `--rto` and `--rpo`. */
export function listOptionLimits({ userOptions }: Scenario, own: Expect['clients']): Limit[] {
  const { rtoMs, rpoMs }: UserOptions = userOptions ?? {};
  if ((rtoMs ?? rpoMs) === undefined) return [];
  const outage = rtoMs === undefined ? undefined : limitOutage(rtoMs);
  const lost = rpoMs === undefined ? undefined : limitLoss(rpoMs);
  const ofClient = { ...(outage && { outage }), ...(lost && { lost }) };
  const clients = Object.entries({ all: {}, ...own }).map(([name, one]) => [name, { ...one, ...ofClient }] as const);
  const ofUser = { origin: 'user', isOption: true } as const;
  const limits: Limit[] = [{ subject: 'clients', bound: Object.fromEntries(clients), ...ofUser }];
  // A length could never be shown to be 0.
  if (outage)
    limits.push({ subject: 'writeOutage', bound: rtoMs === 0 ? 'none' : outage, ...ofUser, isWorstCase: true });
  if (lost) limits.push({ subject: 'lostWrites', bound: lost, ...ofUser });
  return limits;
}

/** Of a check by the user's limits and the same by the scenario's own, the one that decides. */
export function pickWorse(byLimits: Check | null, byScenario: Check | null): Check | null {
  const rank = (check: Check | null): number =>
    check === null ? -1 : check.isNote ? 0.5 : ['pass', 'inconclusive', 'fail'].indexOf(check.verdict);
  return rank(byScenario) > rank(byLimits) ? byScenario : byLimits;
}
