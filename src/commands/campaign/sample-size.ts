import { formatList } from '../../core/words.js';
import type { Campaign, CampaignResult, Distribution } from './campaign.js';
import { givesInterval } from './stats/shift.js';

/** Also the least that a baseline should have: with fewer pairs, a single outlier can be the end of the interval. */
export const DEFAULT_RUNS = 10;
/** With fewer values, even the least and the greatest do not enclose the median with 95 % confidence. */
const LEAST_FOR_MEDIAN_INTERVAL = 6;
/** With fewer rounds, not even one is expected above the 95th percentile. */
const LEAST_FOR_P95 = 20;
/** Two samples of this size give an interval of their difference. */
export const LEAST_FOR_COMPARISON = 4;

export function supportsP95({ n }: Pick<Distribution, 'n'>): boolean {
  return n >= LEAST_FOR_P95;
}

/**
 * Says which figures a campaign will lack even if all its rounds count; empty if none. `baselineRounds` are the rounds
 * that count in each compared cell of its baseline.
 */
export function predictShortfall({ runs, matrix, cells }: Campaign, baselineRounds: readonly number[] = []): string {
  const ofSettings = Object.values(matrix)
    .filter((values) => values.length > 1)
    .map((values) => givesInterval(runs, runs, cells.length / values.length));
  const ofBaseline = baselineRounds.map((rounds) => givesInterval(rounds, runs));
  return formatShortfall(runs, [...ofSettings, ...ofBaseline].includes(false), cells.length > 1);
}

/** Says which figures the rounds that count cannot support; empty if none. */
export function describeShortfall({ analysis, effects, comparison }: CampaignResult): string {
  const compared = [...effects, ...(comparison?.cells ?? [])];
  const lacksComparison = compared.some(({ changes, measure }) => changes[measure]?.interval.low == null);
  const rounds = Math.min(...analysis.map(({ counts }) => counts.counted));
  return formatShortfall(rounds, lacksComparison, analysis.length > 1);
}

function formatShortfall(rounds: number, lacksComparison: boolean, isMatrix: boolean): string {
  if (!lacksComparison && rounds >= LEAST_FOR_MEDIAN_INTERVAL && rounds < LEAST_FOR_P95)
    return `For a 95th percentile, ask for --runs ${LEAST_FOR_P95}.`;
  const lacking = [
    ...(lacksComparison ? [`a comparison (needs ${LEAST_FOR_COMPARISON} on each side)`] : []),
    ...(rounds < LEAST_FOR_MEDIAN_INTERVAL ? [`the median's interval (needs ${LEAST_FOR_MEDIAN_INTERVAL})`] : []),
    ...(rounds < LEAST_FOR_P95 ? [`a 95th percentile (needs ${LEAST_FOR_P95})`] : []),
  ];
  return lacking.length === 0 ? '' : `Too few rounds${isMatrix ? ' per setting' : ''} for ${formatList(lacking)}.`;
}
