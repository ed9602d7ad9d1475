import { grouped } from '../../../core/grouped.js';
import { median } from '../../../core/median.js';
import { formatBytes } from '../../../core/units.js';
import { formatList } from '../../../core/words.js';
import { formatBackgroundRate } from '../../../verdict/measure/rejoin/background-rate.js';
import { WORK_LABELS } from '../../../verdict/model/recovery-work.js';
import { soft, type Block, type Table } from '../../../verdict/report/document/model.js';
import { formatCount } from '../../../verdict/report/format.js';
import { formatWork, isSubstantial, pickLongest } from '../../../verdict/report/result/data-rows.js';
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

/** A step has grown if it is larger by this factor, or longer by this factor and by LEAST_GROWTH_MS. */
const GROWTH = 1.25;
const LEAST_GROWTH_MS = 500;

/**
 * The size, the rate that the user's load reached, and the steps of recovery, with a column for each configuration.
 * Where sizes or loads are compared, it has only the steps that grew. Nothing for a campaign without data or load.
 */
export function drawSizeAndLoad(sides: readonly Side[]): Block {
  const table = tabulateSizeAndLoad(sides);
  if (!table) return false;
  const steady = listSteps(sides).flatMap(({ label, isShown }) => (isShown ? [] : label));
  return [table, steady.length > 0 && soft(`Did not grow: ${formatList(steady)}.`)];
}

export function tabulateSizeAndLoad(sides: readonly Side[]): Table | undefined {
  const isAsked = sides.some(({ campaign }) => campaign.dataOptions !== undefined || variesSize(campaign));
  const all = sides.map(({ cell }) => listData(cell));
  if (!isAsked || all.flat().length === 0) return undefined;
  const row = (label: string, texts: readonly (string | undefined)[], none: string): string[][] =>
    texts.some(Boolean) ? [[label, ...texts.map((text) => text ?? none)]] : [];
  const steps = listSteps(sides).filter(({ isShown }) => isShown);
  const describe = (step: Step | undefined, index: number): string | undefined =>
    step && describeStep(step, all[index]?.length ?? 0);
  return {
    columns: ['in the median', ...sides.map(({ name }) => name)],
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
  if (damaged > 0) return `damage in ${formatCount(damaged, 'round')}`;
  if (open > 0) return `could not run in ${formatCount(open, 'round')}`;
  return checked.length > 0 ? `no damage in ${formatCount(checked.length, 'round')}` : undefined;
}

function describeStep(step: Step, of: number): string {
  return formatWork(step) + (step.rounds < of ? ` (${step.rounds} of ${of} rounds)` : '');
}

/** Each kind of step that had much to do in any configuration, in the order of a recovery. */
function listSteps(sides: readonly Side[]): { label: string; each: (Step | undefined)[]; isShown: boolean }[] {
  const labels: Readonly<Record<string, string>> = WORK_LABELS;
  const all = sides.map(({ cell }) => listData(cell));
  const kinds = grouped(
    all.flat().flatMap(({ work }) => work),
    ({ kind }) => kind,
  ).keys();
  const isCompared = sides.length > 1 && sides.some(({ campaign }) => variesSize(campaign));
  return [...kinds].flatMap((kind) => {
    const each = all.map((rounds) => measureStep(rounds, kind));
    if (!each.some((step) => step && isSubstantial(step))) return [];
    return { label: labels[kind] ?? kind, each, isShown: !isCompared || hasGrown(each) };
  });
}

function measureStep(rounds: readonly Data[], kind: string): Step | undefined {
  const found = rounds.flatMap(({ work }) => pickLongest(work.filter((one) => one.kind === kind)) ?? []);
  if (found.length === 0) return undefined;
  const ended = found.filter(({ ms }) => ms !== null);
  const [bytes, ms] = [findMedian(ended.map((one) => one.bytes)), findMedian(ended.map((one) => one.ms))];
  return { bytes, ms, rounds: ended.length || found.length };
}

/** Between any two configurations, since a matrix may list its values in any order. */
function hasGrown(each: readonly (Step | undefined)[]): boolean {
  const [sizes, timesMs] = [each.map((step) => step?.bytes ?? 0), each.map((step) => step?.ms ?? 0)];
  const [shortestMs, longestMs] = [Math.min(...timesMs), Math.max(...timesMs)];
  return (
    Math.max(...sizes) > GROWTH * Math.min(...sizes) ||
    longestMs > Math.max(GROWTH * shortestMs, shortestMs + LEAST_GROWTH_MS) ||
    each.some((step) => step?.ms === null)
  );
}
