import { formatBound, formatDuration, plural } from '../../../core/units.js';
import type { Measurement } from '../../../verdict/report/document/model.js';
import { duration } from '../../../verdict/report/format.js';
import { formatLength } from '../../../verdict/report/lower-bounds.js';
import { nameCheck } from '../../../verdict/checks/index.js';
import { nameTestLoad } from '../../../verdict/report/result/data-rows.js';
import { hasBackground } from '../light-rounds.js';
import { compareVerdicts } from '../../../verdict/report/result/measurements.js';
import type { Cell, ComparisonOutcome, Effect } from '../campaign.js';
import { describePhaseOfChange } from '../effects.js';
import {
  describeSpread,
  findJudgedChange,
  formatChange,
  formatStatistic,
  MEASURE_LABELS,
  sizeByMedians,
} from '../format-measures.js';
import type { Told } from '../headline.js';
import { nameValue } from '../names.js';
import { findOutageLimitMs, foldLimits, type CampaignLimit } from '../limits.js';
import { wasJudged } from '../round.js';
import { supportsP95 } from '../sample-size.js';
import { excludesZero } from '../stats/quantile.js';
import type { Shift } from '../stats/shift.js';
import { describeAllLosses } from './configurations.js';
import type { Entry } from './entries.js';
import { CALCULATED, formatWorstCase, listWorstCaseTerms } from '../../../verdict/explain/load-outages.js';
import { findWorstMs } from '../failed-outage.js';

/** The rows below the headline, as a run's result has them. A figure that the headline has told is not repeated. */
export function listMeasurements(entries: readonly Entry[], told: Told): Measurement[] {
  const campaigns = [...new Set(entries.map(({ campaign }) => campaign))];
  const effects = campaigns.flatMap(({ scenario, effects: all }) =>
    all.flatMap((effect) => measureEffect(effect, campaigns.length > 1 ? scenario : '', all.length > 1)),
  );
  const [only] = entries.length === 1 ? entries : [];
  const rows = [
    ...effects,
    ...(only
      ? measureOutage(only, told)
      : foldEntries(entries, 'write-outage', (entry) => measureOutage(entry, {}, false))),
    ...entries.flatMap((entry) => measureBaseline(entry, told).map((row) => addName(row, entry))),
    ...foldEntries(entries, 'lost-writes', measureLoss),
    ...foldEntries(entries, 'stale-writes', measureSplitBrain),
    ...entries.flatMap((entry) => measureOthers(entry, only !== undefined).map((row) => addName(row, entry))),
  ];
  const named = campaigns.some(hasBackground) ? rows.map(nameTestLoad) : rows;
  return named.toSorted(compareVerdicts);
}

function addName(row: Measurement, { name, campaign }: Entry): Measurement {
  const own = hasBackground(campaign) ? nameTestLoad(row) : row;
  return name === '' ? own : { ...own, name: `${own.name}, ${name}` };
}

/** One row if all entries have the same. The chart has the limit of each, so outages that met theirs need only one. */
function foldEntries(
  entries: readonly Entry[],
  check: string,
  measure: (entry: Entry) => Measurement[],
): Measurement[] {
  const all = entries.flatMap((entry) => measure(entry).map((row) => ({ row, entry })));
  const kinds = [...Map.groupBy(all, ({ row }) => JSON.stringify(row)).values()];
  if (kinds.length === 1 && all.length === entries.length) return all.slice(0, 1).map(({ row }) => row);
  if (check === 'write-outage' && all.length > 0 && all.every(({ row }) => row.verdict === 'pass')) {
    const areLimited = entries.every(({ cell }) => findOutageLimitMs([cell]) !== undefined);
    const text = `${areLimited ? 'within its limit' : 'as expected'} in every round`;
    return [{ name: MEASURE_LABELS.writeOutage, verdict: 'pass', text }];
  }
  return all.map(({ row, entry }) => addName(row, entry));
}

function findLimit(cell: Cell, check: string): CampaignLimit | undefined {
  return foldLimits([cell]).find((limit) => limit.check === check);
}

function formatShare({ verdict, rounds, of }: CampaignLimit, missed = 'missed'): string {
  return `${verdict === 'fail' ? missed : 'undecided'} in ${rounds} of ${plural(of, 'round')}`;
}

/** With several entries, the chart has their figures. */
function measureOutage({ cell, main, distribution, campaign }: Entry, told: Told, hasFigures = true): Measurement[] {
  const isCompared = campaign.comparison !== null || campaign.effects.length > 0;
  const [found, limitMs] = [findLimit(cell, 'write-outage'), findOutageLimitMs([cell])];
  const figures = hasFigures && distribution;
  const verdicts = {
    pass: limitMs === undefined ? 'as expected in every round; --rto sets a limit' : 'within the limit in every round',
    other: found && formatShare(found, limitMs === undefined ? 'not as expected' : 'over the limit'),
  };
  const worst = cell.rounds.some(({ endlessWait }) => endlessWait) ? 'endless' : findWorstMs(cell, distribution);
  const ofWorst = cell.rounds.find(({ worstOutageMs }) => worst !== undefined && worstOutageMs === worst);
  const terms = listWorstCaseTerms(ofWorst?.worstOutageMs ?? 0, ofWorst?.unused);
  const source =
    ofWorst && terms.length > 0
      ? `which is round ${ofWorst.round} with ${formatDuration(ofWorst.writeOutageMs ?? 0)}`
      : CALCULATED;
  const parts = [
    figures && !told.outage && describeSpread(figures),
    figures && supportsP95(figures) && `95th percentile ${formatStatistic(figures, 'p95Ms')}`,
    worst !== undefined && `${formatWorstCase(worst)}, ${source}`,
  ].filter(Boolean);
  // Beside a regression, "as expected" would read as a contradiction.
  const isPlain = parts.length === 0 && (limitMs !== undefined || !isCompared);
  if (found && (found.verdict !== 'pass' || isPlain))
    parts.push(found.verdict === 'pass' ? verdicts.pass : verdicts.other);
  if (parts.length === 0) return [];
  // What the settings predict is in the details.
  const limit = limitMs !== undefined && !told.limit && `limit ${formatBound(limitMs)}`;
  const name = MEASURE_LABELS[main];
  return [{ name, verdict: found?.verdict, text: parts.join('; '), limit: limit || undefined, terms }];
}

function measureLoss({ cell, campaign }: Entry): Measurement[] {
  if (!cell.rounds.some(wasJudged)) return [];
  const found = findLimit(cell, 'lost-writes');
  const rpoMs = campaign.userOptions?.rpoMs;
  const isPlain = !rpoMs && cell.rounds.every(({ lostWrites }) => lostWrites === 0);
  const limit = isPlain ? rpoMs === 0 && 'limit 0' : found && `expected ${found.expected}`;
  const hasSplitBrain = cell.rounds.some(({ erasedWrites, staleWrites }) => erasedWrites && staleWrites > 0);
  const verdict = found?.verdict === 'pass' && hasSplitBrain ? undefined : found?.verdict;
  return [{ name: 'lost writes', verdict, text: describeAllLosses(cell), limit: limit || undefined }];
}

function measureSplitBrain({ cell }: Entry): Measurement[] {
  const found = findLimit(cell, 'stale-writes');
  if (!found) return [];
  const stale = cell.rounds.filter(({ staleWrites }) => staleWrites > 0);
  const total = stale.reduce((sum, { staleWrites }) => sum + staleWrites, 0);
  const seen = `${plural(total, 'stale write')} in ${stale.length} of ${plural(found.of, 'round')}`;
  const text = total > 0 ? seen : found.verdict === 'pass' ? 'none' : formatShare(found);
  return [{ name: nameCheck(found.check), verdict: found.verdict, text }];
}

const HAVE_OWN_ROW = ['write-outage', 'lost-writes', 'stale-writes'];

/** Whatever else was missed. A single configuration also shows its rejoin, and the limits that it has met. */
function measureOthers({ cell, campaign }: Entry, isOnly: boolean): Measurement[] {
  const others = foldLimits([cell]).filter(({ check }) => !HAVE_OWN_ROW.includes(check));
  return others.flatMap((found): Measurement[] => {
    const { check, verdict, expected, worst } = found;
    const name = found.name === check ? nameCheck(check) : found.name;
    const limit = expected === worst ? undefined : `expected ${expected}`;
    if (check === 'configuration' && verdict === 'fail')
      return [{ name, verdict, text: 'these rounds were lucky; another can miss the limit' }].filter(() =>
        foldLimits([cell]).every((one) => one === found || one.verdict !== 'fail'),
      );
    if (check === 'configuration') return verdict === 'pass' ? [] : [{ name, verdict, text: formatShare(found) }];
    if (verdict !== 'pass') return [{ name, verdict, text: `${worst}; ${formatShare(found)}`, limit }];
    if (!isOnly) return [];
    if (check === 'rejoin') return measureRejoin(cell);
    // With a limit of the user's, the scenario's own ones are not the question.
    if (campaign.userOptions && check !== 'clients') return [];
    return [{ name, verdict, text: found.isSame ? worst : 'met in every round', limit }];
  });
}

function measureRejoin({ rounds }: Cell): Measurement[] {
  const timesMs = rounds.flatMap(({ phases }) => phases.rejoin?.measuredMs ?? []);
  const isOldLeader = rounds.every(({ leader }) => leader.before !== leader.after);
  const text = `back within ${duration(Math.max(...timesMs))}`;
  return timesMs.length === 0 ? [] : [{ name: isOldLeader ? 'old leader' : 'rejoin', verdict: 'pass', text }];
}

/** "6.38 s shorter". The report's folds have the statistics. */
function describeShift(shift: Shift | null | undefined): string {
  if (shift?.interval.low == null) return 'not compared';
  return excludesZero(shift.interval) ? formatChange(shift.estimate, shift.hasLowerBounds) : 'no change found';
}

function measureEffect(effect: Effect, scenario: string, hasOthers: boolean): Measurement[] {
  const { setting, to, isDifferent } = effect;
  const name = ['difference', scenario, hasOthers && nameValue(setting, to)].filter(Boolean).join(', ');
  if (isDifferent === null) return hasOthers || scenario ? [{ name, verdict: 'inconclusive', text: 'no answer' }] : [];
  const text = describeShift(findJudgedChange(effect));
  return [{ name, text: [text, isDifferent && describePhaseOfChange(effect)].filter(Boolean).join(', ') }];
}

const VERDICTS = { none: 'pass', regression: 'fail', inconclusive: 'inconclusive' } as const;

/** What --max-regression allows beside what was found, for the cluster and for each service or driver. */
function measureBaseline({ comparison }: Entry, told: Told): Measurement[] {
  if (!comparison) return [];
  const { measure, outageOutcome, outcome, lowerBounds = [], clients = [] } = comparison;
  const compare = (
    name: string,
    own: ComparisonOutcome,
    allowedMs: number,
    texts: (string | false)[],
  ): Measurement => ({
    name,
    verdict: VERDICTS[own],
    text: texts.filter(Boolean).join('; '),
    limit: `limit ${formatDuration(allowedMs)} ${measure === 'harmlessCut' ? 'shorter' : 'longer'}`,
  });
  const [before, now] = (['baselineP50Ms', 'p50Ms'] as const).map((key) =>
    formatLength(comparison[key], lowerBounds.includes(key)),
  );
  const medians = measure === 'downtime' ? `all outages ${before} then, ${now} now` : `median ${before} then`;
  const rows = [
    compare('baseline', outageOutcome, comparison.allowedMs, [
      !told.baseline && comparison.baselineP50Ms !== null && medians,
      describeShift(findJudgedChange(comparison)),
      outageOutcome === 'regression' && describePhaseOfChange(comparison),
    ]),
    ...clients
      .filter(({ change }) => change?.interval.low != null)
      .map(({ name, allowedMs, baselineP50Ms, change, ...client }) =>
        compare(`baseline, ${name}`, client.outageOutcome, allowedMs, [
          `median ${duration(baselineP50Ms)} then`,
          describeShift(change && sizeByMedians(change, baselineP50Ms, client.p50Ms)),
        ]),
      ),
  ];
  // Lost writes, additional outages and failed recoveries have no limit of their own.
  if (rows.some(({ verdict }) => verdict === VERDICTS[outcome])) return rows;
  return [
    { name: 'baseline', verdict: VERDICTS[outcome], text: told.comparison ? 'see above' : comparison.summary },
    ...rows,
  ];
}
