import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { NumberRanges } from './number-ranges.js';

const numbers = fc.array(fc.integer({ min: 1, max: 60 }), { maxLength: 60 });
const rangesOf = (values: readonly number[]) => {
  const ranges = new NumberRanges();
  for (const value of values) ranges.add(value);
  return ranges;
};

describe('ranges of numbers', () => {
  it('join whatever order they come in', () => {
    expect(rangesOf([1, 2, 4, 3, 9, 7, 8, 8]).ranges).toEqual([
      [1, 4],
      [7, 9],
    ]);
  });

  it('are a set: the same size, the same members, and the same difference', async () => {
    await fc.assert(
      fc.property(numbers, numbers, (a, b) => {
        const all = rangesOf(a);
        for (let value = 0; value <= 61; value += 1) expect(all.has(value)).toBe(a.includes(value));
        expect(new NumberRanges(a.map((value) => [value, value] as const)).equals(all)).toBe(true);
        expect(all.equals(rangesOf([...a, 99]))).toBe(false);
        const left = [...new Set(a)].filter((value) => !b.includes(value)).sort((x, y) => x - y);
        expect(rangesOf(a).size).toBe(new Set(a).size);
        expect(rangesOf(a).without(rangesOf(b)).ranges).toEqual(rangesOf(left).ranges);
      }),
    );
  });
});
