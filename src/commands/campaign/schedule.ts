import { seededRandom, shuffled } from '../../core/random.js';
import type { Campaign, Round } from './campaign.js';

/** What is known of a round before it runs. */
export type RoundPlan = Pick<Round, 'round' | 'seed' | 'loopShare'>;

/** A round (from 1) of the cell with that index. */
interface CellRound {
  cell: number;
  round: number;
}

/** 2³² divided by the golden ratio. Any n consecutive multiples of it leave no gap of 2/n of the circle. */
const GOLDEN_STEP = 0x9e3779b9;

/**
 * Seeds are consecutive, and a round's seed alone decides its moment; its number decides its placement. The
 * same round of another cell has the same seed, so cells differ only in their settings. Steps of the golden ratio,
 * unlike steps of 1/runs, also cover the HA loop if a campaign is cut short, extended, or loses a stretch of rounds.
 */
export function planRound(campaign: Pick<Campaign, 'seed' | 'schedule'>, round: number): RoundPlan {
  const seed = campaign.seed + round - 1;
  const loopShare =
    campaign.schedule === 'balanced'
      ? (Math.imul(seed, GOLDEN_STEP) >>> 0) / 2 ** 32
      : seededRandom(seed ^ 0x5f3759df)();
  return { round, seed, loopShare };
}

/** Numbers of the rounds that have not been run yet. */
export function missingRounds(done: readonly Pick<Round, 'round'>[], runs: number): number[] {
  const made = new Set(done.map(({ round }) => round));
  return Array.from({ length: runs }, (_, index) => index + 1).filter((round) => !made.has(round));
}

/**
 * Returns the missing rounds: the first of all cells, then the second, so that a change of the machine affects all
 * cells alike. In as many rounds as there are cells, each comes first once, in a seeded order. In a fixed order, some
 * of several hosts in step would measure only some of the cells.
 */
export function alternateRounds({ cells, runs, seed }: Pick<Campaign, 'cells' | 'runs' | 'seed'>): CellRound[] {
  const random = seededRandom(seed);
  // A shift for each round, and more than are needed.
  const shifts = Array.from({ length: runs }, () => shuffled(random, [...cells.keys()])).flat();
  const place = ({ cell, round }: CellRound): number => (cell + (shifts[round - 1] ?? 0)) % cells.length;
  return cells
    .flatMap(({ rounds }, cell) => missingRounds(rounds, runs).map((round) => ({ cell, round })))
    .sort((a, b) => a.round - b.round || place(a) - place(b));
}
