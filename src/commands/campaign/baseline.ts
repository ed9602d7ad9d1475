import { isDeepStrictEqual } from 'node:util';
import type { z } from 'zod';
import { UsageError } from '../../core/errors.js';
import { formatDuration } from '../../core/units.js';
import { formatList } from '../../core/words.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { formatCount } from '../../verdict/report/format.js';
import { scenarioSchema } from '../../scenario/file/schema.js';
import { compareClients, listClientNames } from './client-comparison.js';
import { changesOf } from './effects.js';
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
  nameTotal,
  NO_LENGTH,
  formatShiftInterval,
  formatP,
  formatSampleSizes,
  formatStatistic,
} from './format-measures.js';
import { commonVersions } from './versions.js';
import { markIncomparableRounds, NO_CUT } from './comparable-rounds.js';
import { describeLoad, findSettledLoad } from './settled-load.js';
import type { Campaign, Cell, CellComparison, Comparison, ComparisonOutcome, Round, Total } from './campaign.js';
import { summarize } from './stats/summary.js';
import { maskScenario } from '../../scenario/file/mask.js';

/** What two campaigns must have in common to be compared. */
export type Subject = Pick<
  Campaign,
  'scenario' | 'topology' | 'load' | 'steps' | 'dataOptions' | 'routes' | 'clientNames'
> & {
  cells: readonly Pick<Cell, 'name' | 'settings'>[];
};

/**
 * Refuses a baseline that measured something else.
 * @throws UsageError `BASELINE_OTHER` with everything that differs.
 */
export function assertComparable(subject: Subject, baseline: Campaign, file: string): void {
  const differs = differencesFrom(subject, baseline);
  if (differs.length === 0) return;
  throw new UsageError(
    `${file} is the baseline of another campaign:\n${differs.map((line) => `  ${line}`).join('\n')}`,
    {
      code: 'BASELINE_OTHER',
      hint: 'Create one for this campaign with --save-baseline FILE.',
    },
  );
}

/** What another campaign measured otherwise: "topology: "consul" there, "haproxy" here". */
export function differencesFrom(subject: Subject, baseline: Campaign): string[] {
  const { load, steps } = scenarioSchema.shape;
  // Another checkout has the same files in another folder.
  const dataOf = ({ dataOptions }: Subject) => dataOptions?.replace(/'\/[^']*\/|\/\S*\/|'/g, '') ?? null;
  // An earlier release stored them with their secrets.
  const stepsOf = (one: Subject) => maskScenario({ steps: withDefaults(steps, one.steps) }).steps;
  const differs = [
    ...difference('scenario', subject.scenario, baseline.scenario),
    ...difference('topology', subject.topology, baseline.topology),
    ...difference('routes', subject.routes ?? null, baseline.routes ?? null),
    ...difference('load', withDefaults(load, subject.load), withDefaults(load, baseline.load)),
    ...difference('data', dataOf(subject), dataOf(baseline)),
    ...difference('steps', stepsOf(subject), stepsOf(baseline)),
  ];
  const missing = listMissingClients(subject, baseline);
  if (missing.length > 0) differs.push(`services and drivers: ${formatList(missing)} here, but not there`);
  for (const cell of subject.cells) {
    const other = counterpart(cell, baseline);
    if (other) continue;
    const nearest = baseline.cells.toSorted((a, b) => differences(cell, a).length - differences(cell, b).length)[0];
    const text = nearest ? differences(cell, nearest).join(', ') : 'it holds none';
    differs.push(`settings${cell.name === '' ? '' : ` of ${cell.name}`}: ${text}`);
  }
  return differs;
}

/** The services and drivers of one campaign that the other did not have. */
function listMissingClients(one: Subject, other: Subject): string[] {
  const known = listClientNames(other);
  return listClientNames(one).filter((name) => !known.includes(name));
}

/** A stored part of a scenario, with the defaults of keys that the version which stored it did not have. */
function withDefaults(schema: z.ZodType, stored: unknown): unknown {
  return schema.safeParse(stored).data ?? stored;
}

/** One line if both values differ, else none. */
export function difference(what: string, here: unknown, there: unknown): string[] {
  if (isDeepStrictEqual(plain(here), plain(there))) return [];
  return [`${what}: ${JSON.stringify(there)} there, ${JSON.stringify(here)} here`];
}

/** Drops undefined values: a campaign read from JSON has none. */
function plain(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value));
}

/** Settings that both cells have, with different values. */
function differences(cell: Pick<Cell, 'settings'>, other: Pick<Cell, 'settings'>): string[] {
  return Object.entries(cell.settings).flatMap(([name, here]) => {
    const there = other.settings[name];
    // A masked value cannot be compared with the one that an earlier release has stored.
    return there === undefined || there === here || String(here).includes(HIDDEN)
      ? []
      : [`${settingLabel(name)} ${String(there)} there, ${String(here)} here`];
  });
}

/** The baseline's cell with the same settings; the names of the cells may differ. */
function counterpart(cell: Pick<Cell, 'settings'>, baseline: Campaign): Cell | undefined {
  const { topology } = baseline;
  return baseline.cells.find(({ settings }) => differences(cell, { settings: { topology, ...settings } }).length === 0);
}

/**
 * Compares a campaign with a stored one of the same subject. The confidence interval of the shift in downtime decides:
 * entirely above the allowed increase is a regression, entirely within it is none, anything else is inconclusive.
 * More lost writes, or additional outages, are a regression too.
 */
export function compareWithBaseline(
  campaign: Campaign,
  baseline: Campaign,
  file: string,
  max: MaxRegression,
): Comparison {
  const old = { ...baseline, cells: ofComparableHosts(baseline) };
  const cells = ofComparableHosts(campaign).flatMap((cell) => {
    const before = counterpart(cell, old);
    return before ? [confirmRegression(cell, before, max, (campaign.among ?? 1) * campaign.cells.length)] : [];
  });
  return {
    baseline: file,
    baselineStartedAt: baseline.startedAt,
    maxRegression: max.text,
    outcome: cells.length === 0 ? 'inconclusive' : findWorst(cells.map(({ outcome }) => outcome)),
    warnings: warningsOf(campaign, baseline),
    cells,
  };
}

/** The cells of a baseline that those of a campaign will be compared with. */
export function listBaselineCells({ cells }: Campaign, baseline: Campaign): Cell[] {
  const old = { ...baseline, cells: ofComparableHosts(baseline) };
  return cells.flatMap((cell) => counterpart(cell, old) ?? []);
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
  const further = formatCount(repeats.length, 'further round');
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
  const found = judgeShift(changes[measure], allowed, measure === 'harmlessCut');
  const lossOutcome = compareLosses(before, after, comparisons);
  const lost = `lost writes are ${describeLosses(after)}, against ${describeLosses(before)} in the baseline`;
  const others = [
    { outcome: lossOutcome, text: lost },
    compareExtraOutages(before, after, allowed, comparisons),
  ].filter((other) => other.outcome !== 'none');
  const uncompared = listUncompared(after, (baselineP50Ms ?? 0) - allowed);
  const clients = compareClients(sides.before, sides.after, max, comparisons);
  const oddClients = clients.filter((client) => client.outcome !== 'none');
  const outcome = findWorst([
    found,
    ...clients.map((client) => client.outcome),
    ...others.map((other) => other.outcome),
    uncompared.length > 0 ? 'inconclusive' : 'none',
  ]);
  const { summary, numbers } = describeComparison(changes[measure], found, allowed, {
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
  const [medianBefore, medianNow] = [before, after].map((cell) =>
    formatStatistic(summarize(listSamples(cell, measure)), 'p50Ms'),
  );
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
    .map(([kind, found]) => `${formatCount(found.length, 'round')} ${kind}`);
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
  if (shift?.interval.low == null) return { summary: 'Not compared with the baseline', numbers: sizes };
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
  return [...absent, ...versions, ...cores, ...lenient, ...loads, ...newer, ...left];
}
