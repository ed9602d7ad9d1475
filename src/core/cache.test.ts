import { expect, it } from 'vitest';
import { Cache } from './cache.js';

it('makes a value once, and forgets the one that was used longest ago', () => {
  const cache = new Cache<number>(2);
  let made = 0;
  const values = ['a', 'b', 'a', 'c', 'a', 'b'].map((key) => cache.get(key, () => ++made));
  expect(values).toEqual([1, 2, 1, 3, 1, 4]);
});

it('keeps nothing of a failure', () => {
  const cache = new Cache<unknown>(2);
  expect(() => cache.get('a', () => JSON.parse('{'))).toThrow(SyntaxError);
  expect(cache.get('a', () => 1)).toBe(1);
});
