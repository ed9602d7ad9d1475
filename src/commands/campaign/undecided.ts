import { formatList } from '../../core/words.js';
import type { Cell, Round } from './campaign.js';
import { quoteCell } from './names.js';

/** Whether the run that stands for a round left its own measurement in doubt, so that another run may settle it. */
export function isUndecided({ verdict, doubts, leftOut }: Round): boolean {
  return verdict === 'inconclusive' && (doubts !== undefined || leftOut !== null);
}

/** A round also stays undecided by the miss of a run that was replaced. The run that stands for it is sound then. */
function isNoEvidence(round: Round): boolean {
  return isUndecided(round) || (round.verdict === 'inconclusive' && round.replaced === undefined);
}

/** The cell with its undecided rounds left out of the statistics. They are no evidence of a difference. */
export function omitUndecided(cell: Cell): Cell {
  const omit = (round: Round): Round =>
    isNoEvidence(round) ? { ...round, leftOut: round.leftOut ?? 'it could not be decided' } : round;
  return { ...cell, rounds: cell.rounds.map(omit) };
}

/** "round 1 with new.yml" for the undecided rounds that are in the statistics; empty without any. */
export function nameUndecided(cells: readonly Cell[]): string {
  const names = cells.flatMap((cell) => {
    const numbers = cell.rounds
      .filter((one) => one.leftOut === null && isNoEvidence(one))
      .map(({ round }) => `${round}`);
    const where = cell.name && ` with ${quoteCell(cell)}`;
    return numbers.length === 0 ? [] : `${numbers.length === 1 ? 'round' : 'rounds'} ${formatList(numbers)}${where}`;
  });
  return formatList(names);
}
