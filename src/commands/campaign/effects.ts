import { chooseTotal, listMeasures, listSamples, valuesOf } from './measures.js';
import { compareRounds } from './stats/compare.js';
import { excludesZero } from './stats/quantile.js';
import type { Shift } from './stats/shift.js';
import {
  describeChange,
  findJudgedChange,
  formatChange,
  MEASURE_LABELS,
  formatShiftInterval,
  NO_LENGTH,
  NOTABLE_MS,
  formatSampleSizes,
  nameTotal,
} from './format-measures.js';
import type { Campaign, Cell, Effect, Measure, Total } from './campaign.js';
import { PHASES } from '../../verdict/model/phases.js';
import { nameValue } from './names.js';
import { findMatrixDelta } from './delta.js';
import { summarize } from './stats/summary.js';
import { nameUndecided, omitUndecided } from './undecided.js';

/**
 * The effect of each setting of the matrix. For every value but the first: how much each measure changes against the
 * first value. Values are compared within each combination of the other settings, which averages these out.
 */
export function effectsOf(campaign: Pick<Campaign, 'matrix' | 'cells' | 'among'>): Effect[] {
  const several = Object.entries(campaign.matrix).filter(([, values]) => values.length > 1);
  const comparisons = countEffects(campaign);
  return several.flatMap(([setting, [from = '', ...others]]) =>
    others.map((to, index) => {
      const pairs = pairsOf(campaign, setting, index + 1);
      const changes = changesOf(pairs, comparisons);
      const measure = chooseTotal(pairs.flatMap(({ before, after }) => [before, after]));
      const averaged = several.map(([name]) => name).filter((name) => name !== setting);
      const noAnswer = findObstacle(pairs, changes[measure], changesOf(pairs.map(keepDecided), comparisons)[measure]);
      const isDifferent = noAnswer ? null : excludesZero(changes[measure]?.interval ?? { low: null, high: null });
      const medians = findMedians(pairs, measure);
      const effect = { setting, from, to, measure, isDifferent, ...(noAnswer && { noAnswer }), changes, medians };
      return {
        ...effect,
        delta: findMatrixDelta(pairs),
        sentence: `${nameValue(setting, to)} instead of ${from}: ${describeEffect(pairs, effect, averaged)}.`,
      };
    }),
  );
}

/** How many effects share the risk of a false claim: those of this campaign, and of the others in its series. */
function countEffects({ matrix, among = 1 }: Pick<Campaign, 'matrix' | 'among'>): number {
  return among * Object.values(matrix).reduce((sum, values) => sum + values.length - 1, 0);
}

interface Pair {
  before: Cell;
  after: Cell;
}

/** Returns the change of every measure that both cells of a pair have. */
export function changesOf(pairs: readonly Pair[], comparisons: number): Partial<Record<Measure, Shift>> {
  const measures = listMeasures(pairs.flatMap(({ before, after }) => [before, after]));
  const changes = measures.flatMap((measure): [Measure, Shift][] => {
    const strata = pairs.map(({ before, after }) => ({
      before: listSamples(before, measure),
      after: listSamples(after, measure),
    }));
    const shift = compareRounds(strata, comparisons);
    return shift ? [[measure, shift]] : [];
  });
  return Object.fromEntries(changes);
}

/**
 * Pairs of cells that differ only in one setting: its first value, and the one with that index. Cells are in the order
 * of the matrix, whose last setting changes fastest.
 */
function pairsOf({ matrix, cells }: Pick<Campaign, 'matrix' | 'cells'>, setting: string, valueIndex: number): Pair[] {
  const sizes = Object.values(matrix).map(({ length }) => length);
  const [size = 1, ...later] = sizes.slice(Object.keys(matrix).indexOf(setting));
  const stride = later.reduce((product, one) => product * one, 1);
  return cells.flatMap((before, index) => {
    const after = cells[index + valueIndex * stride];
    return after && Math.floor(index / stride) % size === 0 ? [{ before, after }] : [];
  });
}

/** An undecided round may hide a difference, and is no evidence of one. `decided` is the shift without such rounds. */
function findObstacle(
  pairs: readonly Pair[],
  shift: Shift | undefined,
  decided: Shift | undefined,
): Effect['noAnswer'] {
  if (shift?.interval.low == null) return shift?.hasLowerBounds ? 'unended' : 'too-few-rounds';
  const isShown = [shift, decided].every(
    (one) => one && excludesZero(one.interval) && one.estimate * shift.estimate > 0,
  );
  return !isShown && nameUndecided(listCells(pairs)) !== '' ? 'undecided-round' : undefined;
}

function keepDecided({ before, after }: Pair): Pair {
  return { before: omitUndecided(before), after: omitUndecided(after) };
}

/** The medians that a heading tells. They are those of the chart, unless further outages matter. */
export function findMedians(pairs: readonly Pair[], total: Total): Effect['medians'] {
  const pool = (side: keyof Pair, measure: Total) => summarize(pairs.flatMap((one) => listSamples(one[side], measure)));
  const findFurtherMs = (side: keyof Pair): number =>
    (pool(side, total)?.p50Ms ?? 0) - (pool(side, 'writeOutage')?.p50Ms ?? 0);
  const [beforeMs, afterMs] = [findFurtherMs('before'), findFurtherMs('after')];
  const isSlight = Math.max(beforeMs, afterMs) < NOTABLE_MS && Math.abs(afterMs - beforeMs) < NOTABLE_MS / 2;
  const measure = total === 'downtime' && isSlight ? 'writeOutage' : total;
  return { measure, before: pool('before', measure), after: pool('after', measure) };
}

function listCells(pairs: readonly Pair[]): Cell[] {
  return pairs.flatMap(({ before, after }) => [before, after]);
}

function describeEffect(
  pairs: readonly Pair[],
  effect: Pick<Effect, 'changes' | 'measure' | 'medians' | 'noAnswer' | 'isDifferent'>,
  averaged: readonly string[],
): string {
  const { measure, noAnswer, isDifferent } = effect;
  const whole = findJudgedChange(effect);
  const count = (side: keyof Pair): number => pairs.flatMap((pair) => valuesOf(pair[side], 'writeOutage')).length;
  if (noAnswer === 'unended') return `not compared (${NO_LENGTH})`;
  if (noAnswer === 'undecided-round') return `no answer, because of ${nameUndecided(listCells(pairs))}`;
  if (noAnswer || !whole) return `not compared (${formatSampleSizes(count('after'), count('before'))})`;
  const over = averaged.length > 0 ? `, ${averaged.join(' and ')} averaged` : '';
  const certain = `95 % CI ${formatShiftInterval(whole)}${over}`;
  if (!isDifferent) return `no change of ${nameTotal(measure)} was found (${certain})`;
  const most = findMostChanged(effect);
  const phase = most ? `, mostly in the ${MEASURE_LABELS[most.phase]} (${formatChange(most.estimate)})` : '';
  return `${describeChange(measure, whole)} (${certain})${phase}`;
}

/** "mostly in the wait for the leader key"; empty if no phase explains the change. */
export function describePhaseOfChange(effect: Pick<Effect, 'changes' | 'measure'>): string {
  const most = findMostChanged(effect);
  return most ? `mostly in the ${MEASURE_LABELS[most.phase]}` : '';
}

/** The phase that changed most, if it explains at least half of the whole change. */
function findMostChanged({ changes, measure }: Pick<Effect, 'changes' | 'measure'>) {
  const wholeMs = changes[measure]?.estimate ?? 0;
  const parts = PHASES.filter((phase) => phase !== 'rejoin').flatMap((phase) => {
    const part = changes[phase];
    return part && excludesZero(part.interval) ? [{ phase, estimate: part.estimate }] : [];
  });
  const [most] = parts.sort((a, b) => Math.abs(b.estimate) - Math.abs(a.estimate));
  return most && most.estimate * wholeMs > 0 && Math.abs(most.estimate) >= Math.abs(wholeMs) / 2 ? most : undefined;
}
