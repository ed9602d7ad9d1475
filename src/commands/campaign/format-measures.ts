import { formatDuration, plural } from '../../core/units.js';
import { formatOutages } from '../../verdict/measure/outage/outage-totals.js';
import { duration, PHASE_NAMES } from '../../verdict/report/format.js';
import { excludesZero, type ConfidenceInterval } from './stats/quantile.js';
import type { CampaignResult, CellComparison, Counts, Measure, Round, Statistic, Total } from './campaign.js';
import { formatLength } from '../../verdict/report/lower-bounds.js';
import { findRoundEnd, isUnended } from './round.js';
import type { Shift } from './stats/shift.js';
import type { Summary } from './stats/summary.js';

/** The vocabulary of the campaign's reports. */

export const NO_FIGURE = '–';

export const MEASURE_LABELS: Readonly<Record<Measure, string>> = {
  harmlessCut: 'longest harmless cut',
  writeOutage: 'write outage',
  downtime: 'all outages',
  ...PHASE_NAMES,
};

/** "9.80 s longer", "120 ms shorter", "as long". */
export function formatChange(ms: number, isLowerBound = false): string {
  if (ms === 0) return 'as long';
  return `${isLowerBound ? 'at least ' : ''}${formatDuration(Math.abs(ms))} ${ms > 0 ? 'longer' : 'shorter'}`;
}

/**
 * Gives a shift the one size that all outputs show: the difference of the medians that the reader sees. Outside the
 * interval, that could contradict the verdict, so the estimate stays.
 */
export function sizeByMedians(shift: Shift, beforeMs?: number | null, afterMs?: number | null): Shift {
  const { low, high } = shift.interval;
  const ms = (afterMs ?? NaN) - (beforeMs ?? NaN);
  const isTypical = !shift.hasLowerBounds && low !== null && ms >= low && ms <= (high ?? Infinity);
  return isTypical ? { ...shift, estimate: ms } : shift;
}

/** The change of the total that a comparison has judged, at that size. */
export function findJudgedChange({ changes, measure, medians }: Compared): Shift | undefined {
  const shift = changes[measure];
  return shift && sizeByMedians(shift, medians?.before?.p50Ms, medians?.after?.p50Ms);
}

export type Compared = Pick<CellComparison, 'changes' | 'measure' | 'medians'>;

/** "writes were down 9.80 s longer". */
export function describeChange(measure: Total, { estimate, hasLowerBounds }: Shift): string {
  return `${measure === 'harmlessCut' ? 'the longest harmless cut was' : 'writes were down'} ${formatChange(estimate, hasLowerBounds)}`;
}

/** "the write outage". The interval of `downtime` is another than that of the main outage, and so is its name. */
export function nameTotal(measure: Total): string {
  return measure === 'downtime' ? 'the sum of all outages' : `the ${MEASURE_LABELS[measure]}`;
}

/** "+9.80 s", "−120 ms". */
function signed(ms: number): string {
  if (ms === 0) return '0';
  return `${ms < 0 ? '−' : '+'}${formatDuration(Math.abs(ms))}`;
}

/** A difference in a table. It has a figure only if its interval excludes zero. */
export function formatDifference(ms: number, interval: ConfidenceInterval, none = 'none found'): string {
  if (excludesZero(interval)) return signed(ms);
  return interval.low === null ? NO_FIGURE : none;
}

/** A shift in a table: "+9.80 s", "at least +9.80 s", or `none`. */
export function formatShift({ estimate, interval, hasLowerBounds }: Shift, none?: string): string {
  return `${hasLowerBounds && excludesZero(interval) ? 'at least ' : ''}${formatDifference(estimate, interval, none)}`;
}

/** The interval of a shift. It has one end only if a side has lower bounds. */
export function formatShiftInterval({ estimate, interval, hasLowerBounds }: Shift): string {
  if (!hasLowerBounds || interval.high === null) return formatInterval(interval);
  return estimate > 0 ? formatInterval({ ...interval, high: null }) : `≤ ${signed(interval.high)}`;
}

/** A statistic of some rounds: "22.4 s", "at least 34.0 s", or a dash. */
export function formatStatistic(summary: Summary | null | undefined, name: Statistic): string {
  return formatLength(summary?.[name], summary?.lowerBounds?.includes(name));
}

/** "20.6 s to 22.1 s"; empty if both ends read the same, or if no round has a length. */
export function formatRange(summary: Summary): string {
  const [least, most] = [formatStatistic(summary, 'minMs'), formatStatistic(summary, 'maxMs')];
  return least === most || summary.lowerBounds?.includes('minMs') ? '' : `${least} to ${most}`;
}

/** "21.4 s in the median of 4 rounds (20.6 s to 22.1 s)". */
export function describeSpread(summary: Summary): string {
  const [median, range] = [formatStatistic(summary, 'p50Ms'), formatRange(summary)];
  return summary.n === 1 ? median : `${median} in the median of ${summary.n} rounds${range && ` (${range})`}`;
}

export const NO_LENGTH = 'an outage that did not end by itself has no length';

/** "3 rounds against 12". */
export function formatSampleSizes(rounds: number, others: number): string {
  return `${plural(rounds, 'round')} against ${others}`;
}

/** The confidence interval of a change: "+9.10 s … +10.4 s"; a dash where there is none. */
export function formatInterval({ low, high }: ConfidenceInterval): string {
  if (low === null) return NO_FIGURE;
  return high === null ? `≥ ${signed(low)}` : `${signed(low)} … ${signed(high)}`;
}

/** A p-value as it follows the letter p: "= 0.031", "< 0.001". */
export function formatP(p: number | null): string {
  if (p === null) return 'unknown';
  return p < 0.001 ? '< 0.001' : `= ${p.toFixed(3)}`;
}

/** A confidence interval of a duration: "22.4 s – 23.0 s"; names an open end. */
export function formatBounds({ low, high }: ConfidenceInterval): string {
  if (low === null && high === null) return NO_FIGURE;
  if (high === null) return `≥ ${duration(low)}`;
  return low === null ? `≤ ${duration(high)}` : `${duration(low)} – ${duration(high)}`;
}

/** "12 of 12 rounds passed", followed by the other verdicts. */
export function formatCounts(counts: Counts): string {
  const others = [
    counts.fail > 0 ? `${counts.fail} failed` : '',
    counts.inconclusive > 0 ? `${counts.inconclusive} inconclusive` : '',
    counts.error > 0 ? `${counts.error} ended with an error` : '',
    counts.done < counts.asked ? `${counts.asked - counts.done} not run` : '',
  ].filter((text) => text !== '');
  if (counts.busy > 0) others.push(`${counts.busy} on a busy machine`);
  if (counts.done > counts.counted) others.push(`${counts.done - counts.counted} left out of the statistics`);
  return [`${counts.pass} of ${plural(counts.asked, 'round')} passed`, ...others].join(', ');
}

/** The write outages of a round, as the report of its run has them. An older campaign has only the main one. */
export function formatRoundOutages(round: Round): string {
  const { writeOutages, writeOutageMs } = round;
  if (!writeOutages) return formatLength(writeOutageMs, isUnended(round));
  return formatOutages(writeOutages, findRoundEnd(round));
}

/** Why a round did not pass, and why its times do not count; empty where neither is so. */
export function describeCause({ verdict, cause, leftOut }: Pick<Round, 'verdict' | 'cause' | 'leftOut'>): string {
  if (leftOut === null) return cause ?? '';
  // A failed round counts by itself: it is left out for another reason, such as its host.
  if (verdict === 'fail' && cause !== null) return `${cause} Left out of the statistics: ${leftOut}`;
  return `left out of the statistics: ${cause ?? leftOut}`;
}

/** Less than this is a hiccup, which only the table of phases shows. */
export const NOTABLE_MS = 1000;

export function listMedians(analysis: CampaignResult['analysis'], wanted: Measure): number[] {
  return analysis.flatMap(({ distributions }) => distributions.find(({ measure }) => measure === wanted)?.p50Ms ?? []);
}

/** Whether all outages together are notably longer than the main one, in any configuration. */
export function hasFurtherOutages(analysis: CampaignResult['analysis']): boolean {
  const mains = listMedians(analysis, 'writeOutage');
  return listMedians(analysis, 'downtime').some((ms, index) => ms - (mains[index] ?? 0) >= NOTABLE_MS);
}
