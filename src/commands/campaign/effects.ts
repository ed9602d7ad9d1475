import { valuesOf } from './measures.js';
import { excludesZero } from './stats/quantile.js';
import { shiftOf, type Shift, type Stratum } from './stats/shift.js';
import { formatChange, formatInterval, formatSampleSizes, MEASURE_LABELS } from './format-measures.js';
import { MEASURES, type Campaign, type Cell, type Effect, type Measure } from './campaign.js';

/**
 * The effect of each setting of the matrix. For every value but the first: how much each measure changes against the
 * first value. Values are compared within each combination of the other settings, which averages these out.
 */
export function effectsOf(campaign: Pick<Campaign, 'matrix' | 'cells'>): Effect[] {
  const several = Object.entries(campaign.matrix).filter(([, values]) => values.length > 1);
  return several.flatMap(([setting, [from = '', ...others]]) =>
    others.map((to, index) => {
      const pairs = pairsOf(campaign, setting, index + 1);
      const changes = changesOf(pairs);
      const averaged = several.map(([name]) => name).filter((name) => name !== setting);
      const interval = changes.writeOutage?.interval;
      const isDifferent = interval?.low == null ? null : excludesZero(interval);
      const sentence = `${setting} ${to} instead of ${from}: ${describeEffect(pairs, changes, averaged)}.`;
      return { setting, from, to, isDifferent, changes, sentence };
    }),
  );
}

interface Pair {
  before: Cell;
  after: Cell;
}

/** Returns the change of every measure that both cells of a pair have. */
export function changesOf(pairs: readonly Pair[]): Partial<Record<Measure, Shift>> {
  const changes = MEASURES.flatMap((measure): [Measure, Shift][] => {
    const strata = pairs.map(({ before, after }): Stratum => ({
      before: valuesOf(before, measure),
      after: valuesOf(after, measure),
    }));
    const shift = shiftOf(strata);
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

function describeEffect(pairs: readonly Pair[], changes: Effect['changes'], averaged: readonly string[]): string {
  const { writeOutage: whole } = changes;
  const count = (side: keyof Pair): number => pairs.flatMap((pair) => valuesOf(pair[side], 'writeOutage')).length;
  if (whole?.interval.low == null) return `not compared (${formatSampleSizes(count('after'), count('before'))})`;
  const over = averaged.length > 0 ? `, ${averaged.join(' and ')} averaged` : '';
  const certain = `95 % CI ${formatInterval(whole.interval)}${over}`;
  if (!excludesZero(whole.interval)) return `no change of the write outage was found (${certain})`;
  return `writes were down ${formatChange(whole.estimate)} (${certain})${mostlyIn(changes, whole)}`;
}

/** The phase that changed most, if it explains at least half of the whole change; else empty. */
function mostlyIn(changes: Effect['changes'], whole: Shift): string {
  const parts = MEASURES.filter((measure) => measure !== 'writeOutage' && measure !== 'rejoin').flatMap((measure) => {
    const part = changes[measure];
    return part && excludesZero(part.interval) ? [{ measure, estimate: part.estimate }] : [];
  });
  const [most] = parts.sort((a, b) => Math.abs(b.estimate) - Math.abs(a.estimate));
  if (!most || most.estimate * whole.estimate <= 0 || Math.abs(most.estimate) < Math.abs(whole.estimate) / 2) return '';
  return `, mostly in ${MEASURE_LABELS[most.measure]} (${formatChange(most.estimate)})`;
}
