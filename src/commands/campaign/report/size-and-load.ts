import { median } from '../../../core/median.js';
import { formatBytes, plural } from '../../../core/units.js';
import { formatList } from '../../../core/words.js';
import { formatBackgroundRate } from '../../../verdict/measure/rejoin/background-rate.js';
import { WORK_LABELS } from '../../../verdict/model/recovery-work.js';
import { small, type Block, type Row } from '../../../verdict/report/document/model.js';
import { formatWork, isSubstantial, pickLongest } from '../../../verdict/report/result/data-rows.js';
import { inReport, onScreen } from '../../../verdict/report/result/lines.js';
import type { Campaign, Cell, Round } from '../campaign.js';
import { wasJudged } from '../round.js';
import type { Entry } from './entries.js';

type Side = Pick<Entry, 'name' | 'cell'> & { campaign: Pick<Campaign, 'matrix' | 'dataOptions'> };
type Data = NonNullable<Round['data']>;

/** A step of recovery in the rounds of one configuration that had it. Its figures are medians. */
interface Step {
  bytes: number | null;
  ms: number | null;
  rounds: number;
}

/** A step has grown by its bytes, or by its time. Times vary much more between rounds. */
const GROWTH_OF_BYTES = 1.25;
const GROWTH_OF_TIME = 2;
const LEAST_GROWTH_MS = 1000;

/**
 * The size, the rate that the user's load reached, and the steps of recovery, with a column for each configuration.
 * Where sizes or loads are compared, it has only the steps that grew. Nothing for a campaign without data or load.
 */
export function drawSizeAndLoad(sides: readonly Side[]): Block {
  const table = tabulateSizeAndLoad(sides);
  if (!table) return false;
  const steady = listSteps(sides).flatMap(({ label, isShown }) => (isShown ? [] : label));
  const others = steady.length > 0 ? ` These steps did not grow: ${formatList(steady)}.` : '';
  // Two columns of these figures are too wide for a terminal.
  const rows = table.cells.map(([label = '', ...texts]): Row => {
    const named = texts.map((text, index): Row => [sides[index]?.name ?? '', text]);
    return [`  ${label}`, sides.length > 1 ? { rows: named } : texts];
  });
  return [inReport(table), onScreen({ rows }), small(`Sizes, rates and times are the medians of the rounds.${others}`)];
}

export function tabulateSizeAndLoad(sides: readonly Side[]): { columns: string[]; cells: string[][] } | undefined {
  const isAsked = sides.some(({ campaign }) => campaign.dataOptions !== undefined || variesSize(campaign));
  const all = sides.map(({ cell }) => listData(cell));
  if (!isAsked || all.flat().length === 0) return undefined;
  const row = (label: string, texts: readonly (string | undefined)[], none: string): string[][] =>
    texts.some(Boolean) ? [[label, ...texts.map((text) => text ?? none)]] : [];
  const steps = listSteps(sides).filter(({ isShown }) => isShown);
  const describe = (step: Step | undefined, index: number): string | undefined =>
    step && describeStep(step, all[index]?.length ?? 0);
  return {
    columns: ['', ...sides.map(({ name }) => name)],
    cells: [
      ...row('data', all.map(describeSize), 'not measured'),
      ...row('your load', all.map(describeLoad), 'none'),
      ...steps.flatMap(({ label, each }) => row(label, each.map(describe), 'not seen')),
      ...row('amcheck', all.map(describeAmchecks), 'not run'),
    ],
  };
}

function variesSize({ matrix }: Side['campaign']): boolean {
  return 'data' in matrix || 'background' in matrix;
}

function listData({ rounds }: Cell): Data[] {
  return rounds.filter(wasJudged).flatMap(({ data }) => data ?? []);
}

function findMedian(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? null : median(known);
}

function describeSize(rounds: readonly Data[]): string | undefined {
  const bytes = findMedian(rounds.map(({ databaseBytes }) => databaseBytes));
  return bytes === null ? undefined : formatBytes(bytes);
}

function describeLoad(rounds: readonly Data[]): string | undefined {
  const loads = rounds.flatMap(({ background }) => background ?? []);
  const perSecond = findMedian(loads.map((load) => load.perSecond));
  return loads[0] && formatBackgroundRate({ rate: loads[0].rate, perSecond });
}

function describeAmchecks(rounds: readonly Data[]): string | undefined {
  const checked = rounds.flatMap(({ amcheck }) => (amcheck ? [amcheck] : []));
  const damaged = checked.filter((nodes) => nodes.some((node) => node.damaged.length > 0)).length;
  const open = checked.filter((nodes) => nodes.some(({ unchecked }) => unchecked !== undefined)).length;
  if (damaged > 0) return `damage in ${plural(damaged, 'round')}`;
  if (open > 0) return `could not run in ${plural(open, 'round')}`;
  return checked.length > 0 ? `no damage in ${plural(checked.length, 'round')}` : undefined;
}

function describeStep(step: Step, of: number): string {
  return formatWork(step) + (step.rounds < of ? ` (${step.rounds} of ${of} rounds)` : '');
}

/** Each kind of step that had much to do in any configuration, in the order of a recovery. */
function listSteps(sides: readonly Side[]): { label: string; each: (Step | undefined)[]; isShown: boolean }[] {
  const labels: Readonly<Record<string, string>> = WORK_LABELS;
  const all = sides.map(({ cell }) => listData(cell));
  const kinds = Map.groupBy(
    all.flat().flatMap(({ work }) => work),
    ({ kind }) => kind,
  ).keys();
  // A matrix may list its values in any order.
  const pairs = all.flatMap((lighter, from) =>
    all.flatMap((heavier, to) => (isHeavier(heavier, lighter) ? { from, to } : [])),
  );
  const isCompared = pairs.length > 0 && sides.some(({ campaign }) => variesSize(campaign));
  return [...kinds].flatMap((kind) => {
    const each = all.map((rounds) => measureStep(rounds, kind));
    if (!each.some((step) => step && isSubstantial(step))) return [];
    const isShown = !isCompared || pairs.some(({ from, to }) => hasGrown(each[from], each[to]));
    return { label: labels[kind] ?? kind, each, isShown };
  });
}

function measureStep(rounds: readonly Data[], kind: string): Step | undefined {
  const found = rounds.flatMap(({ work }) => pickLongest(work.filter((one) => one.kind === kind)) ?? []);
  if (found.length === 0) return undefined;
  const ended = found.filter(({ ms }) => ms !== null);
  const [bytes, ms] = [findMedian(ended.map((one) => one.bytes)), findMedian(ended.map((one) => one.ms))];
  return { bytes, ms, rounds: ended.length || found.length };
}

/** Whether the rounds of one configuration had more data or asked for more load than those of another. */
function isHeavier(one: readonly Data[], other: readonly Data[]): boolean {
  const size = (rounds: readonly Data[]): number => findMedian(rounds.map((data) => data.databaseBytes)) ?? 0;
  const rate = ([data]: readonly Data[]): number =>
    data?.background?.rate === 'max' ? Infinity : (data?.background?.rate ?? 0);
  return size(one) > GROWTH_OF_BYTES * size(other) || rate(one) > rate(other);
}

function hasGrown(from: Step | undefined, to: Step | undefined): boolean {
  if (!to || !from || to.ms === null) return to !== undefined;
  const fromMs = from.ms ?? Infinity;
  return (
    (to.bytes ?? 0) > GROWTH_OF_BYTES * (from.bytes ?? Infinity) ||
    to.ms > Math.max(GROWTH_OF_TIME * fromMs, fromMs + LEAST_GROWTH_MS)
  );
}
