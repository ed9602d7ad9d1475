import type { Interval } from '../../core/interval.js';
import { LEAST_UNUSED_MS, type UnusedTimer } from '../measure/outage/record.js';
import { findWorstCase, type WorstCase } from '../measure/outage/summaries.js';
import { listRecords } from './outage-end.js';
import type { RunResult } from './run-result.js';
import { formatDuration } from '../../core/units.js';

type Measured = Pick<RunResult, 'outages' | 'route' | 'routes'>;

/** The load's longest write outage at the worst timing; undefined if the run has measured just that. */
export function findLoadWorstCase(result: Measured): WorstCase | undefined {
  return findWorstCase(listRecords(result, 'route')[0]);
}

/** What the load's writes would at worst have waited for without end; undefined if every wait ends. */
export function findEndlessWait(result: Measured): string | undefined {
  return listRecords(result, 'route').find(({ end, endlessWait }) => !end && endlessWait)?.endlessWait;
}

/** The single write outages of the load: the main one, and then the others that have a record, in order of time. */
export function listWriteOutages(result: Measured & Pick<RunResult, 'timings'>): Interval[] {
  const { writeOutage: main } = result.timings;
  const parts = listRecords(result, 'route').flatMap(({ fromMs, toMs, parts: own }) => own ?? { fromMs, toMs });
  const others = parts.filter(({ fromMs }) => fromMs !== main?.fromMs).sort((a, b) => a.fromMs - b.fromMs);
  return main ? [main, ...others] : others;
}

/** "at worst 29.2 s", for every place that shows a measurement beside the worst case that was judged. */
export function formatWorstCase(worstMs: number | 'endless'): string {
  return `at worst ${worstMs === 'endless' ? 'without end' : formatDuration(worstMs)}`;
}

/** What every output adds to a worst case, since no run has measured it. */
export const CALCULATED = 'calculated from the timers';

/** The load's worst case in words; undefined if it reads as the measurement does. */
export function describeLoadWorstCase(result: Measured, measuredMs: number): string | undefined {
  if (findEndlessWait(result)) return formatWorstCase('endless');
  const { outageMs = measuredMs } = findLoadWorstCase(result) ?? {};
  return formatDuration(outageMs) === formatDuration(measuredMs) ? undefined : formatWorstCase(outageMs);
}

/** A smaller difference between the worst case and the measurement needs no sum. */
const LEAST_EXPLAINED_MS = 1000;

/** The lines of the sum that leads from the measurement to the worst case, the largest term first. */
export function listWorstCaseTerms(worstMs: number, unused: readonly UnusedTimer[] = []): string[] {
  const unusedMs = sumMs(unused);
  const [largest, ...others] = unused.filter(({ ms }) => ms >= LEAST_UNUSED_MS).sort((a, b) => b.ms - a.ms);
  if (!largest || unusedMs <= LEAST_EXPLAINED_MS) return [];
  const rounded = others.map((term) => ({ ...term, ms: roundToTenth(term.ms) }));
  // The largest term takes the errors of rounding, so that the printed figures add up.
  const restMs = roundToTenth(worstMs) - roundToTenth(worstMs - unusedMs) - sumMs(rounded);
  return [{ ...largest, ms: restMs }, ...rounded].map(describeTerm);
}

function sumMs(terms: readonly UnusedTimer[]): number {
  return terms.reduce((sum, { ms }) => sum + ms, 0);
}

function roundToTenth(ms: number): number {
  return 100 * Math.round(ms / 100);
}

/** "+ 0.9 s if the leader fails right after renewing its key (ttl, db1.yml:10)" */
function describeTerm({ of, ms, when = `for ${of}`, setting, at }: UnusedTimer): string {
  const source = [setting, at].filter(Boolean).join(', ');
  return `+ ${(ms / 1000).toFixed(1)} s ${when}${source && ` (${source})`}`;
}
