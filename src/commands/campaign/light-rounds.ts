import { isFarBelowRequest } from '../../verdict/measure/rejoin/background-rate.js';
import { plural } from '../../core/units.js';
import type { Campaign, Round } from './campaign.js';

type WithRounds = Pick<Campaign, 'cells'>;

/** Whether any round ran beside a load of the user's. */
export function hasBackground({ cells }: WithRounds): boolean {
  return cells.some(({ rounds }) => rounds.some(({ data }) => data?.background));
}

/** Whether a round is undecided, and has reached less than half of the user's load. */
export function isOpenForLightLoad({ verdict, data }: Round): boolean {
  return verdict === 'inconclusive' && data?.background !== undefined && isFarBelowRequest(data.background);
}

/** The heading of a campaign with such rounds. */
export function describeLightRounds({ cells }: WithRounds): string | false {
  const rounds = cells.flatMap((cell) => cell.rounds);
  const light = rounds.filter(isOpenForLightLoad).length;
  const share = `${light} of ${plural(rounds.length, 'round')}`;
  return light > 0 && `There is no verdict, because your load reached less than half of its rate in ${share}.`;
}
