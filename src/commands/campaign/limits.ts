import { hasTag } from '../../verdict/checks/index.js';
import type { Limit } from '../../verdict/report/document/model.js';
import type { Cell, Round, RoundLimit } from './campaign.js';
import { isUnended, wasJudged } from './round.js';
import { foldVerdicts } from '../../verdict/checks/fold.js';

/** A limit of a campaign holds for every round. The judge has decided each one, so nothing is compared here. */
export interface CampaignLimit extends Pick<Limit, 'name' | 'verdict' | 'expected'> {
  /** The name of the check. */
  check: string;
  cell: string;
  /** In how many rounds it has its verdict, and how many were judged. */
  rounds: number;
  of: number;
  /** The measurement of the round that is shown. */
  worst: string;
  /** All rounds have measured that. */
  isSame: boolean;
}

/** Each limit of the rounds with its worst verdict, beside the measurement of the worst round. */
export function foldLimits(cells: readonly Cell[]): CampaignLimit[] {
  return cells.flatMap(({ name: cell, rounds }) => {
    const all = rounds.filter(wasJudged).flatMap((round) => (round.limits ?? []).map((limit) => ({ ...limit, round })));
    return [...Map.groupBy(all, ({ name }) => name)].flatMap(([name, results]) => {
      const verdict = foldVerdicts(results.map((one) => one.verdict));
      const deciding = results.filter((one) => one.verdict === verdict);
      const [shown] = deciding.toSorted((a, b) => (rank(b, b.round) ?? 0) - (rank(a, a.round) ?? 0));
      // Which node led, and on which timeline, differs from round to round.
      if (!shown || (verdict === 'pass' && hasTag(shown.check, 'course'))) return [];
      const { check, expected, measured: worst } = shown;
      const of = rounds.filter(wasJudged).length;
      const isSame = results.length === of && results.every(({ measured }) => measured === worst);
      return { name, verdict, expected, check, cell, rounds: deciding.length, of, worst, isSame };
    });
  });
}

/** The figure by which the worst round of a limit is found; undefined if a round stores none. */
function rank({ check, name }: RoundLimit, round: Round): number | undefined {
  if (check === 'write-outage') return isUnended(round) ? Number.MAX_VALUE : (round.writeOutageMs ?? Number.MAX_VALUE);
  if (check === 'lost-writes') return round.lostWrites;
  if (check === 'rejoin') return round.phases.rejoin?.measuredMs;
  const figures = round.clients?.flatMap((client): [string, number][] => [
    [`${client.name} outage`, client.outageMs],
    [`${client.name} lost`, client.lost ?? 0],
  ]);
  return new Map(figures).get(name);
}

/** The upper limit on the write outage that all rounds have, in ms. */
export function findOutageLimitMs(cells: readonly Pick<Cell, 'rounds'>[]): number | undefined {
  const limits = new Set(cells.flatMap(({ rounds }) => rounds.flatMap(({ outageLimitMs }) => outageLimitMs ?? [])));
  return limits.size === 1 ? [...limits][0] : undefined;
}
