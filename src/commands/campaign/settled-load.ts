import type { Campaign } from './campaign.js';
import { wasJudged } from './round.js';

/**
 * The lowered writes per second of a campaign; undefined for the scenario's own load. The first round settles it, and
 * later rounds begin with it. If some have to lower it further, the load of most rounds holds, or the lower in a tie.
 */
export function findSettledLoad(campaign: Pick<Campaign, 'cells' | 'initialWritesPerSecond'>): number | undefined {
  const rates = campaign.cells
    .flatMap(({ rounds }) => rounds)
    .filter(wasJudged)
    .map(({ loweredWritesPerSecond }) => loweredWritesPerSecond ?? Infinity);
  if (rates.length === 0) return campaign.initialWritesPerSecond;
  const count = (rate: number): number => rates.filter((other) => other === rate).length;
  const [settled] = [...new Set(rates)].sort((a, b) => count(b) - count(a) || a - b);
  return settled === Infinity ? undefined : settled;
}

/** "lowered to 25 writes/s", or "not lowered". */
export function describeLoad(loweredWritesPerSecond: number | undefined): string {
  return loweredWritesPerSecond === undefined ? 'not lowered' : `lowered to ${loweredWritesPerSecond} writes/s`;
}
