import { routerModelOf } from '../../cluster/components/router-models.js';
import type { PredictionInput } from './bound.js';
import { leaseOf } from './lease.js';
import { estimateRewindWaitMs } from './standby-reply.js';
import { MEMBERS_ANSWER_MS, takeoverOf } from './takeover.js';

/** What a promotion and the first write take on an idle machine, with a nearly empty database. */
const PROMOTION_MS = 500;

/**
 * Estimates the worst case that a run would find for a dead leader. It is the sum of outage/timers.ts, without the
 * margins that make a prediction an upper bound. `followMs`: the time that a virtual IP needs to follow the new leader.
 * `waitsForRewind`: the first commit needs a standby that can be ahead of the new leader.
 */
export function estimateWorstCaseMs(input: PredictionInput, { followMs = 0, waitsForRewind = false } = {}): number {
  const { intervalMs = 0, confirmMs = 0, retryMs = 0 } = routerModelOf(input.config).polling?.(input.config) ?? {};
  const electionMs = takeoverOf(input).election.maxMs - MEMBERS_ANSWER_MS;
  const promotedMs = PROMOTION_MS + (waitsForRewind ? estimateRewindWaitMs(input.config.patroni) : 0);
  return leaseOf(input).maxMs + electionMs + Math.max(promotedMs, intervalMs + confirmMs, followMs) + retryMs;
}
