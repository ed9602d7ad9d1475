import { describe, expect, it } from 'vitest';
import { range, roughly } from './format.js';

describe('roughly', () => {
  it.each([
    [300, '5 s'],
    [67_900, '70 s'],
    [101_800, '2 min'],
    [405_000, '7 min'],
  ])('says %i ms no finer than an estimate is', (ms, words) => {
    expect(roughly(ms)).toBe(words);
  });
});

describe('a range', () => {
  it.each([
    [18_000, 20_500, '18.0 – 20.5 s'],
    [800, 2000, '800 ms – 2.00 s'],
    [0, 1000, '0 – 1.00 s'],
    [110_000, 125_000, '110.0 s – 2 min 05 s'],
    [125_000, 185_000, '2 min 05 s – 3 min 05 s'],
  ])('from %i to %i ms', (from, to, text) => {
    expect(range(from, to)).toBe(text);
  });
});
