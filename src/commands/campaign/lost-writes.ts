import { formatDuration, plural } from '../../core/units.js';
import { describeErased } from '../../verdict/measure/writes/erased-writes.js';
import type { Cell, ComparisonOutcome } from './campaign.js';
import { listOtherAttempts } from './load-delay.js';
import { wasJudged } from './round.js';
import { isSignificantlyGreater } from './stats/rank-sum.js';

/** The lost writes of each round that was judged. A busy machine does not make a loss less real. */
function listLosses({ rounds }: Pick<Cell, 'rounds'>): number[] {
  return rounds.filter(wasJudged).map(({ lostWrites }) => lostWrites);
}

/** Replaced runs and confirmations are in no statistics, but their lost writes are as real as any. */
function findMostLostInRepeats({ rounds }: Pick<Cell, 'rounds'>): number {
  return Math.max(0, ...rounds.flatMap(listOtherAttempts).map(({ lostWrites }) => lostWrites));
}

/** "none", or "12 in 3 of 10 rounds". */
export function describeLosses(cell: Pick<Cell, 'rounds'>): string {
  const losses = listLosses(cell);
  const lossy = losses.filter((lost) => lost > 0);
  if (losses.length === 0) return 'unknown';
  const most = findMostLostInRepeats(cell);
  const other = most > Math.max(...losses) ? ` (and ${most} in a repeated run)` : '';
  const total = lossy.reduce((sum, lost) => sum + lost, 0);
  return (total === 0 ? 'none' : `${total} in ${lossy.length} of ${plural(losses.length, 'round')}`) + other;
}

/** "97 direct writes were erased (2 of 10 rounds)"; empty if none was. */
export function describeErasedWrites({ rounds }: Pick<Cell, 'rounds'>): string[] {
  const judged = rounds.filter(wasJudged);
  const erased = judged.flatMap(({ erasedWrites }) => erasedWrites ?? []);
  if (erased.length === 0) return [];
  const sum = (key: 'count' | 'ofSecondPrimary'): number => erased.reduce((total, one) => total + one[key], 0);
  const all = describeErased({ count: sum('count'), ofSecondPrimary: sum('ofSecondPrimary') });
  const spanMs = Math.max(...erased.map((one) => one.spanMs ?? 0));
  const span = spanMs > 0 ? `, over up to ${formatDuration(spanMs)}` : '';
  return [`${all} (${erased.length} of ${plural(judged.length, 'round')}${span})`];
}

/** By chance, an asynchronous failover loses the last write of each writer, and the default load has ten. */
const LOST_BY_CHANCE = 10;

/**
 * Whether more writes are lost than in the baseline. One round that loses far more than any before proves nothing, and
 * does not let the campaign pass either.
 */
export function compareLosses(before: Cell, after: Cell, comparisons: number): ComparisonOutcome {
  const [old, now] = [listLosses(before), listLosses(after)];
  if (old.length === 0) return 'none';
  if (isSignificantlyGreater(now, old, comparisons)) return 'regression';
  const most = Math.max(...now, findMostLostInRepeats(after));
  return most > Math.max(LOST_BY_CHANCE, 2 * Math.max(...old, findMostLostInRepeats(before))) ? 'inconclusive' : 'none';
}
