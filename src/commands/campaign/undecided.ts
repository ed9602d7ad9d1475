import { formatList } from '../../core/words.js';
import type { Cell, Round } from './campaign.js';
import { nameCell } from './names.js';

/** Whether the run that stands for a round left its own measurement in doubt, so that another run may settle it. */
export function isUndecided({ verdict, doubts, leftOut }: Round): boolean {
  return verdict === 'inconclusive' && (doubts !== undefined || leftOut !== null);
}

/** "round 1 with new.yml" for the undecided rounds that are in the statistics; empty without any. */
export function nameUndecided(cells: readonly Cell[]): string {
  const names = cells.flatMap((cell) => {
    const numbers = cell.rounds
      .filter((one) => one.leftOut === null && isUndecided(one))
      .map(({ round }) => `${round}`);
    const where = cell.name && ` with ${nameCell(cell)}`;
    return numbers.length === 0 ? [] : `${numbers.length === 1 ? 'round' : 'rounds'} ${formatList(numbers)}${where}`;
  });
  return formatList(names);
}
