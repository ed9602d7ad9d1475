import { duration } from '../../verdict/report/format.js';
import type { Attempt, Cell } from './campaign.js';
import { isUnended } from './round.js';
import { formatWorstCase } from '../../verdict/explain/load-outages.js';
import type { Summary } from './stats/summary.js';

/** The figure by which the worst round has missed its limit: "up to 33.0 s", "at worst 28.7 s". False without one. */
export function describeFailedOutage(cells: readonly Cell[]): string | false {
  const failed = cells
    .flatMap(({ rounds }) => rounds)
    .filter(({ limits }) => limits?.some(({ check, verdict }) => check === 'write-outage' && verdict === 'fail'));
  // A round can fail by its repeat.
  const figures = failed.flatMap((round) => [round, ...(round.confirmations ?? [])]).flatMap(findExcess);
  return figures.toSorted((a, b) => b.ms - a.ms)[0]?.text ?? false;
}

/** The longest worst case of the rounds that count, unless it reads as the longest outage does. */
export function findWorstMs({ rounds }: Cell, seen: Summary | null | undefined): number | undefined {
  const worstMs = Math.max(...rounds.map(({ worstOutageMs = 0, leftOut }) => (leftOut === null ? worstOutageMs : 0)));
  const isWorse = seen && !seen.lowerBounds && worstMs > seen.maxMs && duration(worstMs) !== duration(seen.maxMs);
  return isWorse ? worstMs : undefined;
}

function findExcess(round: Attempt): { ms: number; text: string }[] {
  const { outageLimitMs = Infinity, writeOutageMs, writeOutages, worstOutageMs = 0, endlessWait } = round;
  const longestMs = Math.max(writeOutageMs ?? 0, writeOutages?.longestMs ?? 0);
  const totalMs = writeOutages?.totalMs ?? 0;
  const candidates = [
    { ms: longestMs, text: `${isUnended(round) ? 'at least' : 'up to'} ${duration(longestMs)}` },
    { ms: totalMs, text: `up to ${duration(totalMs)} in several outages together` },
    { ms: worstOutageMs, text: formatWorstCase(worstOutageMs) },
    { ms: endlessWait === undefined ? 0 : Number.MAX_VALUE, text: formatWorstCase('endless') },
  ];
  return candidates.filter(({ ms }) => ms > outageLimitMs).slice(0, 1);
}
