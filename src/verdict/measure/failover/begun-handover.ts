import type { Interval } from '../../../core/interval.js';
import type { Facts } from '../events/facts.js';

/** Whether the leader stepped down between a request and its answer. Patroni answers 503 for that and for a refusal alike. */
export function hasSteppedDown({ leaderKeys, logs }: Facts, { fromMs, toMs }: Interval): boolean {
  const signs = [...leaderKeys.filter(({ op }) => op === 'delete'), ...logs.filter(({ tag }) => tag === 'demoting')];
  return signs.some(({ t }) => t >= fromMs && t <= toMs);
}
