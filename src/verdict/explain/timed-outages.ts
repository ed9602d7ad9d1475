import { routerModelOf } from '../../cluster/components/router-models.js';
import { totalOf } from '../../core/interval.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { Analysis } from '../measure/analysis.js';
import { predictionInput } from '../measure/failover/prediction-input.js';
import { listUnused, type OutageRecord } from '../measure/outage/record.js';
import type { TimedOutage } from '../model/adviser.js';
import { sumTerms, type Term } from '../model/terms.js';
import { listEstimatedTerms } from '../model/failures.js';
import { createTerm } from '../model/timers.js';

/** Turns the records of a run into the sums that the adviser repeats with other settings. */

/** Returns the sums of those records that have a worst case. `inForce` are the settings of their route. */
export function timeRecords(
  records: readonly OutageRecord[],
  inForce: EffectiveConfig | null,
  analysis: Analysis,
): TimedOutage[] {
  if (!inForce) return [];
  // The timers were measured without what an unread DCS may add.
  const { isUnread: _isUnread, ...dcs } = inForce.dcs ?? {};
  const config = { ...inForce, dcs };
  return records.filter(hasWorstCase).map(({ parts, timers }) => {
    // Even a limit that is about one run is met for certain only by the worst case.
    const inTurn = timers.filter(({ track }) => track !== 'alongside');
    const unused = listUnused(inTurn.map((timer) => ({ ...timer, unusedMs: timer.sparedMs ?? timer.unusedMs })));
    const worstMs = unused.reduce((sum, { ms }) => sum + ms, totalOf(parts));
    const restMs = worstMs - sumTerms(inTurn, config);
    const awaitedMs = totalOf(timers.flatMap(({ track, used }) => (track === 'alongside' && used) || []));
    const outage = { terms: timers, config, restMs: restMs - Math.min(awaitedMs, Math.max(0, restMs)) };
    return analysis.predictions?.mode === 'crash-in-place' ? allowForDrop(outage, analysis) : outage;
  });
}

/** A heal that follows the failover has not cut its timers short. */
function hasWorstCase({ end, timers }: OutageRecord): boolean {
  if (timers.some(({ isEndless }) => isEndless)) return false;
  return !end || (end.kind === 'healed' && timers.some(({ name }) => name === 'leader-key'));
}

/** After a restart in place, the router has to admit the leader only if it has dropped it. Other timers can change that. */
function allowForDrop(outage: TimedOutage, analysis: Analysis): TimedOutage {
  const { terms, config, restMs } = outage;
  const router = routerModelOf(config);
  const loop = terms.find(({ name }) => name === 'leader-loop');
  if (!loop || !router.polling?.(config)) return outage;
  const checks = createTerm('router-checks', predictionInput(analysis, config, 'crash-in-place'));
  const hasRun = terms.some(({ name }) => name === checks.name);
  // Patroni's REST API is silent until its HA loop has noticed the crash. During the recovery it answers with 503.
  const mayDrop = (one: EffectiveConfig): boolean =>
    one === config
      ? hasRun
      : loop.longestMs(one) + restMs > router.untilGivenUp(one, 'silent').minMs ||
        restMs > router.untilGivenUp(one, 'refused').minMs;
  const ifDropped: Term = { ...checks, longestMs: (one) => (mayDrop(one) ? checks.longestMs(one) : 0) };
  return { ...outage, terms: [...terms.filter(({ name }) => name !== checks.name), ifDropped] };
}

/** Estimates the outage of a crash after which Patroni fails over at once. */
export function timeCrashFailover(config: EffectiveConfig, analysis: Analysis): TimedOutage {
  return { terms: listEstimatedTerms(predictionInput(analysis, config, 'crash-failover')), config, restMs: 0 };
}
