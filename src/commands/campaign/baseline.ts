import { formatDuration, plural } from '../../core/units.js';
import { findCounterpart, listMissingClients, listScenarioDifferences } from './baseline-subject.js';
import { findBaselineDelta } from './delta.js';
import { omitUndecided } from './undecided.js';
import { compareClients } from './client-comparison.js';
import { changesOf, findMedians } from './effects.js';
import { alignPlannedOutages } from './planned-outages.js';
import { compareExtraOutages } from './extra-outages.js';
import { compareHosts, withoutOddHosts } from './hosts.js';
import { settingLabel } from './matrix.js';
import { allowedMs, findWorst, judgeShift, type MaxRegression } from './regression.js';
import { deductLoadDelay } from './load-delay.js';
import { compareLosses, describeLosses } from './lost-writes.js';
import { chooseTotal, listSamples, valuesOf } from './measures.js';
import { hasNoTimings, isBusy, neverCameBack } from './round.js';
import { excludesZero, quantile } from './stats/quantile.js';
import type { Shift } from './stats/shift.js';
import {
  describeChange,
  findJudgedChange,
  nameTotal,
  NO_LENGTH,
  formatShiftInterval,
  formatP,
  formatSampleSizes,
  formatStatistic,
} from './format-measures.js';
import { LEAST_FOR_COMPARISON } from './sample-size.js';
import { commonVersions } from './versions.js';
import { markIncomparableRounds, NO_CUT } from './comparable-rounds.js';
import { describeLoad, findSettledLoad } from './settled-load.js';
import type { Campaign, Cell, CellComparison, Comparison, ComparisonOutcome, Round, Total } from './campaign.js';
import { summarize } from './stats/summary.js';

/**
 * Compares a campaign with a stored one of the same scenario. The confidence interval of the shift in downtime decides:
 * entirely above the allowed increase is a regression, entirely within it is none, anything else is inconclusive.
 * More lost writes, or additional outages, are a regression too.
 */
export function compareWithBaseline(
  campaign: Campaign,
  baseline: Campaign,
  file: string,
  max: MaxRegression,
): Comparison {
  const old = { ...baseline, cells: ofComparableHosts(baseline).map(omitUndecided) };
  const cells = ofComparableHosts(campaign).flatMap((cell) => {
    const before = findCounterpart(cell, old);
    if (!before) return [];
    return {
      ...confirmRegression(cell, before, max, (campaign.among ?? 1) * campaign.cells.length),
      delta: findBaselineDelta([baseline, before], [campaign, cell]),
      baselineCell: keepForChart(before),
    };
  });
  return {
    baseline: file,
    baselineStartedAt: baseline.startedAt,
    maxRegression: max.text,
    outcome: cells.length === 0 ? 'inconclusive' : findWorst(cells.map(({ outcome }) => outcome)),
    warnings: [...warningsOf(campaign, baseline), ...warnOfUnknownRisks(cells, baseline)],
    cells,
  };
}

function keepForChart({ name, chosen, rounds }: Cell): Cell {
  const counted = rounds.filter(({ leftOut }) => leftOut === null);
  const omitted = { replaced: undefined, confirmations: undefined, advice: undefined, limits: undefined };
  return { name, chosen, settings: {}, rounds: counted.map((round) => ({ ...round, ...omitted })) };
}

function warnOfUnknownRisks(compared: readonly CellComparison[], { cells }: Campaign): string[] {
  const isChanged = compared.some(({ delta }) => delta?.changed.length);
  return isChanged && cells.some(({ configuration }) => !configuration)
    ? ['the baseline is of a release that recorded no findings of the rules, so new risks are not listed']
    : [];
}

/** The cells of a baseline that those of a campaign will be compared with. */
export function listBaselineCells({ cells }: Campaign, baseline: Campaign): Cell[] {
  const old = { ...baseline, cells: ofComparableHosts(baseline).map(omitUndecided) };
  return cells.flatMap((cell) => findCounterpart(cell, old) ?? []);
}

/** How many rounds count in each of those cells. */
export function countBaselineRounds(campaign: Campaign, baseline: Campaign): number[] {
  return listBaselineCells(campaign, baseline).map((cell) => valuesOf(cell, 'writeOutage').length);
}

/** As in the distributions of a campaign: without rounds of other versions, and of hosts that differ too much. */
function ofComparableHosts(campaign: Campaign): Cell[] {
  const cells = markIncomparableRounds(campaign);
  return withoutOddHosts(cells, compareHosts(cells));
}

/** The fewest pairs that give an interval by signed ranks. If their repeats show no regression, all are repeated. */
const FIRST_CONFIRMATIONS = 6;

/**
 * Compares a cell. A regression that only busy rounds show has to show again in their repeats. If it does not, the
 * repeats clear only the time that load explains.
 */
function confirmRegression(after: Cell, before: Cell, max: MaxRegression, comparisons: number): CellComparison {
  const compare = (rounds: Round[]): CellComparison => compareCell({ ...after, rounds }, before, max, comparisons);
  const first = compare(after.rounds);
  const busy = after.rounds.filter((round) => round.leftOut === null && isBusy(round));
  const others = after.rounds.filter((round) => !busy.includes(round));
  if (first.outcome !== 'regression' || compare(others).outcome === 'regression') return first;

  const repeats = busy.flatMap(({ confirmations = [] }) => confirmations.slice(0, 1));
  const second = compare([...others, ...repeats]);
  const further = plural(repeats.length, 'further round');
  const lacking = Math.min(FIRST_CONFIRMATIONS, busy.length) - repeats.length;
  if (lacking <= 0 && second.outcome === 'regression')
    return { ...first, sentence: `${first.sentence} The machine was busy, but ${further} confirmed the regression.` };
  const open = busy.filter(({ confirmations }) => !confirmations).map(({ round }) => round);
  if (open.length === 0 && compare([...others, ...busy.map(deductLoadDelay)]).outcome === 'none')
    return {
      ...second,
      sentence: `${second.sentence} Busy rounds showed a regression, which ${further} did not confirm.`,
    };
  const summary =
    open.length === 0
      ? 'Busy rounds show a regression that load does not explain, but their repeats do not confirm it.'
      : 'Busy rounds show a regression, which further rounds have not confirmed.';
  const roundsToConfirm = lacking > 0 ? open.slice(0, lacking) : open;
  return {
    ...first,
    outcome: 'inconclusive',
    ...leaveOpen(first),
    roundsToConfirm,
    summary,
    sentence: `${summary} ${first.sentence}`,
  };
}

/** The parts of a comparison, without the claim of a regression. */
function leaveOpen({ outageOutcome, lossOutcome, clients }: CellComparison): Partial<CellComparison> {
  const open = (outcome: ComparisonOutcome): ComparisonOutcome => (outcome === 'none' ? outcome : 'inconclusive');
  const ofClients = clients?.map((one) => ({
    ...one,
    outcome: open(one.outcome),
    outageOutcome: open(one.outageOutcome),
  }));
  return {
    outageOutcome: open(outageOutcome),
    lossOutcome: open(lossOutcome),
    ...(ofClients && { clients: ofClients }),
  };
}

function compareCell(after: Cell, before: Cell, max: MaxRegression, comparisons: number): CellComparison {
  const measure = chooseTotal([before, after]);
  const [old, now] = [valuesOf(before, measure), valuesOf(after, measure)];
  const baselineP50Ms = quantile(old, 0.5);
  const allowed = allowedMs(max, baselineP50Ms ?? 0);
  const sides = alignPlannedOutages({ before, after });
  // A pass needs every cell to pass, so only the claim of a regression has to share the risk.
  const alone = changesOf([sides], 1);
  const isWithin = judgeShift(alone[measure], allowed, measure === 'harmlessCut') === 'none';
  const changes = isWithin ? alone : changesOf([sides], comparisons);
  const ofAll = judgeShift(changes[measure], allowed, measure === 'harmlessCut');
  const decided = changesOf([{ ...sides, after: omitUndecided(sides.after) }], comparisons)[measure];
  const isShown = ofAll !== 'regression' || judgeShift(decided, allowed, measure === 'harmlessCut') === ofAll;
  const found = isShown ? ofAll : 'inconclusive';
  const lossOutcome = compareLosses(before, after, comparisons);
  const lost = `lost writes are ${describeLosses(after)}, against ${describeLosses(before)} in the baseline`;
  const others = [
    { outcome: lossOutcome, text: lost },
    compareExtraOutages(before, omitUndecided(after), allowed, comparisons),
  ].filter((other) => other.outcome !== 'none');
  const uncompared = listUncompared(after, (baselineP50Ms ?? 0) - allowed);
  const clients = compareClients(sides.before, omitUndecided(sides.after), max, comparisons);
  const oddClients = clients.filter((client) => client.outcome !== 'none');
  const outcome = findWorst([
    found,
    ...clients.map((client) => client.outcome),
    ...others.map((other) => other.outcome),
    uncompared.length > 0 ? 'inconclusive' : 'none',
  ]);
  const medians = findMedians([{ before, after }], measure);
  const { summary, numbers } = describeComparison(findJudgedChange({ changes, measure, medians }), found, allowed, {
    measure,
    rounds: now.length,
    before: old.length,
    hasOthers: others.length + oddClients.length > 0,
  });
  const findings = [
    ...oddClients.map(({ outcome: own, summary: text }) => ({
      outcome: own,
      text: own === 'regression' ? `Regression: ${text.charAt(0).toLowerCase()}${text.slice(1)}` : text,
    })),
    ...uncompared.map((rounds) => ({ outcome: 'inconclusive', text: `Not compared: ${rounds}` })),
    ...others.map(({ outcome: own, text }) => ({
      outcome: own,
      text: `${own === 'regression' ? 'Regression' : 'More rounds are needed'}: ${text}`,
    })),
    { outcome: found, text: summary },
  ];
  const where = after.name === '' ? '' : `${after.name}: `;
  const [medianBefore, medianNow] = [medians.before, medians.after].map((one) => formatStatistic(one, 'p50Ms'));
  return {
    cell: after.name,
    baselineRounds: old.length,
    rounds: now.length,
    baselineP50Ms,
    p50Ms: quantile(now, 0.5),
    ...listOpenMedians(before, after, measure),
    measure,
    outageOutcome: found,
    lossOutcome,
    allowedMs: allowed,
    medians,
    changes,
    ...(clients.length > 0 && { clients }),
    outcome,
    sentence: `${where}${findings.map(({ text }) => text).join('. ')} (median ${medianBefore} in the baseline and ${medianNow} now, ${numbers}).`,
    summary: `${where}${findings.find((one) => one.outcome === outcome)?.text}.`,
  };
}

function listOpenMedians(before: Cell, after: Cell, measure: Total): Pick<CellComparison, 'lowerBounds'> {
  const isOpen = (cell: Cell) => summarize(listSamples(cell, measure))?.lowerBounds?.includes('p50Ms');
  const lowerBounds = (['baselineP50Ms', 'p50Ms'] as const).filter((name) => isOpen(name === 'p50Ms' ? after : before));
  return lowerBounds.length > 0 ? { lowerBounds } : {};
}

/** The rounds without a length that may hide a regression. The other rounds cannot show that all is well then. */
function listUncompared({ rounds }: Cell, leastCutMs: number): string[] {
  const isDemotedEarly = ({ leftOut, harmlessCut }: Round): boolean =>
    leftOut === NO_CUT && (harmlessCut?.demotedByMs ?? Infinity) < leastCutMs;
  const kinds = {
    'without writes to the end': rounds.filter(neverCameBack),
    'without timings': rounds.filter(hasNoTimings),
    'with an early demotion and no harmless cut': rounds.filter(isDemotedEarly),
  };
  return Object.entries(kinds)
    .filter(([, found]) => found.length > 0)
    .map(([kind, found]) => `${plural(found.length, 'round')} ${kind}`);
}

function describeComparison(
  shift: Shift | undefined,
  outcome: ComparisonOutcome,
  allowed: number,
  { measure, rounds, before, hasOthers }: { measure: Total; rounds: number; before: number; hasOthers: boolean },
): { summary: string; numbers: string } {
  const sizes = formatSampleSizes(rounds, before);
  if (shift?.hasLowerBounds && outcome === 'inconclusive')
    return { summary: `Not compared with the baseline: ${NO_LENGTH}`, numbers: sizes };
  if (shift?.interval.low == null) {
    const why = before < LEAST_FOR_COMPARISON ? `: it has ${plural(before, 'usable round')}` : '';
    return { summary: `Not compared with the baseline${why}`, numbers: sizes };
  }
  const change = excludesZero(shift.interval) ? `${describeChange(measure, shift)} than in the baseline` : null;
  const numbers = `95 % CI ${formatShiftInterval(shift)}, ${sizes}, p ${formatP(shift.p)}`;
  const limit = `the ${formatDuration(allowed)} that are allowed`;
  switch (outcome) {
    case 'regression':
      return { summary: `Regression: ${change}, more than ${limit}`, numbers };
    case 'none':
      return {
        summary: `${hasOthers ? 'Apart from that,' : 'No regression:'} ${change ? `${change},` : `any change of ${nameTotal(measure)} against the baseline is`} within ${limit}`,
        numbers,
      };
    case 'inconclusive':
      return {
        summary: change
          ? `More rounds are needed to tell whether it is more than ${limit}: ${change}`
          : `More rounds are needed to rule out a regression of more than ${limit}`,
        numbers,
      };
  }
}

function isMostlyBusy({ cells }: Campaign): boolean {
  const rounds = cells.flatMap((cell) => cell.rounds);
  return 2 * rounds.filter(isBusy).length > rounds.length;
}

function warningsOf(campaign: Campaign, baseline: Campaign): string[] {
  const [here, there] = [commonVersions(campaign), baseline.versions];
  const names = [...new Set([...Object.keys(there ?? {}), ...Object.keys(here ?? {})])];
  const versions = names
    .filter((name) => here && there && here[name] !== there[name])
    .map((name) => `${name} ${there?.[name] ?? ''} in the baseline, ${here?.[name] ?? ''} here`);
  const cores =
    campaign.cores === baseline.cores
      ? []
      : [`the baseline was measured on ${baseline.cores} cores, this on ${campaign.cores}`];
  const stored = baseline.cells[0]?.settings ?? {};
  const unknown = Object.keys(campaign.cells[0]?.settings ?? {}).filter((name) => !(name in stored));
  const newer = unknown.length === 0 ? [] : [`the baseline does not record ${unknown.map(settingLabel).join(', ')}`];
  const left = baseline.state === 'complete' ? [] : ['the baseline is a campaign that was not finished'];
  const [oldLoad, load] = [baseline, campaign].map((one) => describeLoad(findSettledLoad(one)));
  const loads = load === oldLoad ? [] : [`the load was ${oldLoad} in the baseline, and ${load} here`];
  const [oldBusy, busy] = [baseline, campaign].map(isMostlyBusy);
  const lenient =
    oldBusy && !busy ? ['the baseline was measured on a busy machine, which may have lengthened its times'] : [];
  const absent = listMissingClients(baseline, campaign).map(
    (name) => `the client ${name} ran only in the baseline, and was not compared`,
  );
  const added = listMissingClients(campaign, baseline).map(
    (name) => `the client ${name} did not run in the baseline, and was not compared`,
  );
  const fitted =
    listScenarioDifferences(campaign, baseline).length === 0
      ? []
      : ["the scenario's steps or load differ from the baseline's, since they follow the configuration and the limits"];
  return [...absent, ...added, ...fitted, ...versions, ...cores, ...lenient, ...loads, ...newer, ...left];
}
