import { formatDuration } from '../../../core/units.js';
import type { Outage } from './outage.js';
import { durationOf, longest, totalOf } from '../../../core/interval.js';
import type { OutageTotals } from '../results.js';
import { isStillDown } from './record.js';

/** The number of outages, the longest, and their sum. */
export function outageTotals(outages: readonly Outage[]): OutageTotals {
  const worst = longest(outages);
  return {
    count: outages.length,
    longestMs: worst ? durationOf(worst) : 0,
    totalMs: totalOf(outages),
  };
}

/**
 * Describes outages, the same in every report: "none", "21.1 s", "23.3 s; 5 outages, 45.8 s in all". `detail` is about
 * the longest: "23.3 s (the cluster itself 23.2 s ± 14 ms); 5 outages, …". `end` is that of their record.
 */
export function formatOutages(totals: OutageTotals, end?: string, detail = ''): string {
  const [first = '', ...more] = describeOutages(totals, end);
  return [detail === '' ? first : `${first} (${detail})`, ...more].join('; ');
}

/** The parts of `formatOutages`: the longest outage first. */
export function describeOutages(totals: OutageTotals, end: string | undefined): string[] {
  const { count, longestMs, totalMs } = totals;
  if (count === 0) return ['none'];
  const bound = end === undefined ? '' : 'at least ';
  return [
    bound + formatDuration(longestMs),
    ...(count > 1 ? [`${count} outages, ${bound}${formatDuration(totalMs)} in all`] : []),
    ...(isStillDown(end) ? ['still down when the load ended'] : []),
  ];
}
