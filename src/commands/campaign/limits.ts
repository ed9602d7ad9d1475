import { formatDuration } from '../../core/units.js';
import { grouped } from '../../verdict/judge/events/grouped.js';
import type { Limit } from '../../verdict/report/document/model.js';
import { formatCount } from '../../verdict/report/format.js';
import type { Cell, Comparison, ComparisonOutcome, Round, RoundLimit } from './campaign.js';
import { formatShift, formatShiftInterval, MEASURE_LABELS } from './format-measures.js';
import { COURSE_CHECKS, isUnended, wasJudged } from './round.js';
import type { Shift } from './stats/shift.js';

/** A limit of a campaign holds for every round. The judge has decided each one, so nothing is compared here. */
export interface CampaignLimit extends Limit {
  /** The name of the check. */
  check: string;
  cell: string;
  /** In how many rounds it has its verdict, and how many were judged. */
  rounds: number;
  of: number;
  /** The measurement of the round that is shown. */
  worst: string;
}

/** Each limit of the rounds with its worst verdict, beside the measurement of the worst round. */
export function foldLimits(cells: readonly Cell[]): CampaignLimit[] {
  return cells.flatMap(({ name: cell, rounds }) => {
    const all = rounds.filter(wasJudged).flatMap((round) => (round.limits ?? []).map((limit) => ({ ...limit, round })));
    return [...grouped(all, ({ name }) => name)].flatMap(([name, results]) => {
      const verdict =
        (['fail', 'inconclusive'] as const).find((one) => results.some((r) => r.verdict === one)) ?? 'pass';
      const deciding = results.filter((one) => one.verdict === verdict);
      const [shown] = deciding.toSorted((a, b) => (rank(b, b.round) ?? 0) - (rank(a, a.round) ?? 0));
      // Which node led, and on which timeline, differs from round to round.
      if (!shown || (verdict === 'pass' && COURSE_CHECKS.includes(shown.check))) return [];
      const { check, expected, measured: worst, round } = shown;
      const of = rounds.filter(wasJudged).length;
      const isRanked = rank(shown, round) !== undefined;
      const isSame = results.length === of && results.every(({ measured }) => measured === worst);
      const measured = isSame ? worst : `${worst} in ${isRanked ? 'the worst round' : `round ${round.round}`}`;
      const share = `in ${deciding.length} of ${formatCount(of, 'round')}.`;
      const refuted =
        deciding.some(({ isRefuted }) => isRefuted) &&
        'In doubt on a busy machine, but met when that round was repeated.';
      const reason = { fail: `Missed ${share}`, inconclusive: `Undecided ${share}`, pass: refuted || undefined }[
        verdict
      ];
      const label = cells.length > 1 ? `${name}, ${cell}` : name;
      return { name: label, verdict, expected, measured, reason, check, cell, rounds: deciding.length, of, worst };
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

const VERDICTS = { none: 'pass', regression: 'fail', inconclusive: 'inconclusive' } as const;

/** What --max-regression allows beside what was found, for the cluster and for each service or driver. */
export function listBaselineLimits(comparison: Comparison | null): Limit[] {
  const describe = (what: string, outcome: ComparisonOutcome, allowed: string, shift?: Shift | null): Limit => ({
    name: `${what} vs. baseline`,
    verdict: VERDICTS[outcome],
    expected: `at most ${allowed}`,
    measured:
      shift?.interval.low == null
        ? 'not compared'
        : `${formatShift(shift, 'no change')} (95 % CI ${formatShiftInterval(shift)})`,
  });
  return (comparison?.cells ?? []).flatMap((one) => {
    const { cell, measure, changes, allowedMs, outageOutcome, clients = [] } = one;
    const allowed = `${formatDuration(allowedMs)} ${measure === 'harmlessCut' ? 'shorter' : 'longer'}`;
    const limits = [
      describe(
        measure === 'harmlessCut' ? MEASURE_LABELS[measure] : 'outage',
        outageOutcome,
        allowed,
        changes[measure],
      ),
      ...clients
        .filter(({ change }) => change?.interval.low != null)
        .map((client) =>
          describe(client.name, client.outageOutcome, `${formatDuration(client.allowedMs)} longer`, client.change),
        ),
    ];
    // Lost writes, additional outages and failed recoveries have no limit of their own.
    if (!limits.some(({ verdict }) => verdict === VERDICTS[one.outcome]))
      limits.push({
        name: 'baseline',
        verdict: VERDICTS[one.outcome],
        expected: 'no regression',
        measured: one.summary,
      });
    return limits.map((limit) => (cell === '' ? limit : { ...limit, name: `${limit.name}, ${cell}` }));
  });
}
