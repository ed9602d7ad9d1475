import { NumberRanges } from '../../../core/number-ranges.js';
import type { FinalRead, Write } from '../../../history/events.js';

export type Present = NonNullable<FinalRead['present']>;

/** The rows that are in one copy of the ledger and not in another. */
export class RowDifference {
  readonly count: number;
  private readonly writers: ReadonlyMap<number, NumberRanges>;

  constructor(rows: Present, others: Present) {
    const only = Object.entries(rows).map(
      ([writer, ranges]) =>
        [Number(writer), new NumberRanges(ranges).without(new NumberRanges(others[writer]))] as const,
    );
    this.writers = new Map(only);
    this.count = only.reduce((sum, [, ranges]) => sum + ranges.size, 0);
  }

  has({ writer, seq }: Pick<Write, 'writer' | 'seq'>): boolean {
    return this.writers.get(writer)?.has(seq) ?? false;
  }
}

export function countRows(rows: Present = {}): number {
  return new RowDifference(rows, {}).count;
}
