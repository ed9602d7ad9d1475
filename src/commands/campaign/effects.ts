import { chooseTotal, listMeasures, listSamples, valuesOf } from './measures.js';
import { compareRounds } from './stats/compare.js';
import { excludesZero } from './stats/quantile.js';
import type { Shift } from './stats/shift.js';
import {
  describeChange,
  formatChange,
  formatShiftInterval,
  NO_LENGTH,
  formatSampleSizes,
  MEASURE_LABELS,
  nameTotal,
} from './format-measures.js';
import type { Campaign, Cell, Effect, Measure, Total } from './campaign.js';
import { PHASES } from '../../verdict/judge/run-result.js';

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
      const interval = changes[measure]?.interval;
      const isDifferent = interval?.low == null ? null : excludesZero(interval);
      const sentence = `${setting} ${to} instead of ${from}: ${describeEffect(pairs, changes, measure, averaged)}.`;
      return { setting, from, to, measure, isDifferent, changes, sentence };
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

function describeEffect(
  pairs: readonly Pair[],
  changes: Effect['changes'],
  total: Total,
  averaged: readonly string[],
): string {
  const whole = changes[total];
  const count = (side: keyof Pair): number => pairs.flatMap((pair) => valuesOf(pair[side], 'writeOutage')).length;
  if (whole?.hasLowerBounds && whole.interval.low === null) return `not compared (${NO_LENGTH})`;
  if (whole?.interval.low == null) return `not compared (${formatSampleSizes(count('after'), count('before'))})`;
  const over = averaged.length > 0 ? `, ${averaged.join(' and ')} averaged` : '';
  const certain = `95 % CI ${formatShiftInterval(whole)}${over}`;
  if (!excludesZero(whole.interval)) return `no change of ${nameTotal(total)} was found (${certain})`;
  return `${describeChange(total, whole)} (${certain})${mostlyIn(changes, whole)}`;
}

/** The phase that changed most, if it explains at least half of the whole change; else empty. */
function mostlyIn(changes: Effect['changes'], whole: Shift): string {
  const parts = PHASES.filter((measure) => measure !== 'rejoin').flatMap((measure) => {
    const part = changes[measure];
    return part && excludesZero(part.interval) ? [{ measure, estimate: part.estimate }] : [];
  });
  const [most] = parts.sort((a, b) => Math.abs(b.estimate) - Math.abs(a.estimate));
  if (!most || most.estimate * whole.estimate <= 0 || Math.abs(most.estimate) < Math.abs(whole.estimate) / 2) return '';
  return `, mostly in ${MEASURE_LABELS[most.measure]} (${formatChange(most.estimate)})`;
}
