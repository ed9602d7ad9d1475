import { median } from '../../core/median.js';
import { isCutMeasured } from '../../verdict/measure/failover/harmless-cut.js';
import type { Campaign, Cell, Round } from './campaign.js';
import { isBusy, isUnended, NO_END } from './round.js';
import { describeLoad, findSettledLoad } from './settled-load.js';
import { withoutOtherVersions } from './versions.js';

/** Why a round is left out whose cuts missed their HA cycles, or lasted longer than planned. */
export const NO_CUT = 'no harmless cut was measured';
const DISTURBED = { isDisturbed: true };

/** The cells, with a reason in each round whose times cannot be compared with the others'. */
export function markIncomparableRounds(campaign: Pick<Campaign, 'cells' | 'versions'>): Cell[] {
  const settled = findSettledLoad(campaign);
  return withoutOtherVersions(campaign).map((cell) => {
    const usualFailovers = median(cell.rounds.flatMap(({ failovers }) => failovers ?? []));
    const mark = (round: Round): Round =>
      round.leftOut === null ? { ...round, ...findReason(round, settled, usualFailovers) } : round;
    return { ...cell, rounds: cell.rounds.map(mark).map(countUnended) };
  });
}

/** Without the rounds in which writes never came back, a median would be too short. They count as lower bounds. */
function countUnended(round: Round): Round {
  return round.leftOut === NO_END && isUnended(round) && !round.harmlessCut ? { ...round, leftOut: null } : round;
}

function findReason(round: Round, settled: number | undefined, usualFailovers: number): Partial<Round> {
  const { loweredWritesPerSecond: load, harmlessCut, failovers = 0 } = round;
  if (load !== settled)
    return { leftOut: `its load was ${describeLoad(load)}, unlike that of the other rounds`, ...DISTURBED };
  if (harmlessCut) return isCutMeasured(harmlessCut) ? {} : { leftOut: NO_CUT, ...(isBusy(round) && DISTURBED) };
  if (isBusy(round) && failovers > usualFailovers)
    return { leftOut: 'it had more failovers than the other rounds, on a busy machine', ...DISTURBED };
  return {};
}
