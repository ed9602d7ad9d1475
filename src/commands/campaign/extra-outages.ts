import { median } from '../../core/median.js';
import { formatDuration, plural } from '../../core/units.js';
import { formatList } from '../../core/words.js';
import { SHORT_PAUSE_MS } from '../../verdict/measure/outage/outage.js';
import type { Cell, ComparisonOutcome, Round } from './campaign.js';
import { isSignificantlyGreater } from './stats/rank-sum.js';
import { nameCell } from './names.js';

/** A cluster that flaps seldom does so in most rounds, so no median shows it. */

/** Anything shorter may be a stalled commit. */
const LONG_MS = 3000;
const MOST_NAMED = 8;

interface Outages {
  round: Round;
  count: number;
  totalMs: number;
  /** All but the longest. */
  furtherMs: number;
}

/** Rounds that search for a harmless cut have an outage for each cut, and older campaigns have only the main one. */
function listOutages({ rounds }: Cell): Outages[] {
  return rounds.flatMap((round) => {
    const mainMs = round.writeOutageMs;
    if (round.leftOut !== null || round.harmlessCut || mainMs === null) return [];
    const { count, totalMs, longestMs } = round.writeOutages ?? { count: 1, totalMs: mainMs, longestMs: mainMs };
    return [{ round, count, totalMs, furtherMs: totalMs - longestMs }];
  });
}

/** For each round, the length of the outages that a usual round does not have; 0 up to `limitMs`. */
function measureExtras(rounds: readonly Outages[], usual: readonly Outages[], limitMs: number): number[] {
  const usualCount = median(usual.map(({ count }) => count));
  const usualFurtherMs = median(usual.map(({ furtherMs }) => furtherMs));
  const leastTotalMs = Math.min(...usual.map(({ totalMs }) => totalMs));
  return rounds.map(({ count, totalMs, furtherMs }) => {
    // One write that gets through splits an outage, and adds nothing to the total.
    const extraMs = Math.min(furtherMs - usualFurtherMs, totalMs - leastTotalMs);
    const extraCount = count - usualCount;
    // Many slow commits are no long outage.
    return extraCount > 0 && extraMs > Math.max(limitMs, extraCount * SHORT_PAUSE_MS) ? extraMs : 0;
  });
}

/** Names the rounds that had a long outage more than the others. */
export function describeExtraOutages(cell: Cell): string[] {
  const all = listOutages(cell);
  const extras = measureExtras(all, all, LONG_MS);
  const odd = all.filter((_, index) => extras[index] !== 0);
  if (odd.length === 0) return [];
  const numbers = formatList(odd.map(({ round }) => String(round.round)));
  const named = `${odd.length === 1 ? 'Round' : 'Rounds'} ${numbers}`;
  const which = odd.length > MOST_NAMED ? plural(odd.length, 'round') : named;
  const where = cell.name === '' ? '' : ` with ${nameCell(cell)}`;
  const most = formatDuration(Math.max(...odd.map(({ totalMs }) => totalMs)));
  return [`${which}${where} had an additional outage: up to ${most} in all.`];
}

/**
 * Whether rounds have long outages that the baseline lacks. Two such rounds are a regression, and one is no pass. If
 * the baseline has some too, they have to be twice as long, or significantly more frequent.
 */
export function compareExtraOutages(
  before: Cell,
  after: Cell,
  allowedMs: number,
  comparisons: number,
): { outcome: ComparisonOutcome; text: string } {
  const [oldRounds, rounds] = [listOutages(before), listOutages(after)];
  const limitMs = Math.max(LONG_MS, allowedMs);
  const old = measureExtras(oldRounds, oldRounds, limitMs);
  const now = measureExtras(rounds, oldRounds, limitMs);
  const formatShare = (extras: number[]): string => `${extras.filter((ms) => ms > 0).length} of ${extras.length}`;
  const text = `${formatShare(now)} rounds had an additional outage, against ${formatShare(old)} in the baseline`;
  const oldWorstMs = Math.max(0, ...measureExtras(oldRounds, oldRounds, 0));
  const beyond = now.filter((ms) => ms > 2 * oldWorstMs).length;
  if (beyond > 1 || isSignificantlyGreater(now, old, comparisons)) return { outcome: 'regression', text };
  return { outcome: beyond > 0 ? 'inconclusive' : 'none', text };
}
