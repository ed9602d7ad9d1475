import type { Cell, Round } from './campaign.js';

/**
 * The two sides of a comparison with a baseline. Some scenarios expect an outage until their heal, as when etcd loses
 * its quorum. If every round has passed in that way, both sides held the same fault equally long. Their lower bounds
 * then differ by the recovery alone, and are compared like lengths.
 */
export function alignPlannedOutages(sides: { before: Cell; after: Cell }): { before: Cell; after: Cell } {
  const counted = [...sides.before.rounds, ...sides.after.rounds].filter(({ leftOut }) => leftOut === null);
  if (!counted.every((round) => round.verdict === 'pass' && isEndedByHeal(round))) return sides;
  const align = (cell: Cell): Cell => ({
    ...cell,
    rounds: cell.rounds.map((round) => ({ ...omitHeal(round), clients: round.clients?.map(omitHeal) })),
  });
  return { before: align(sides.before), after: align(sides.after) };
}

function isEndedByHeal({ outageEnd }: Pick<Round, 'outageEnd'>): boolean {
  return outageEnd === 'endless' || outageEnd === 'healed';
}

function omitHeal<Measured extends Pick<Round, 'outageEnd'>>(measured: Measured): Measured {
  return isEndedByHeal(measured) ? { ...measured, outageEnd: undefined } : measured;
}
