import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { readYaml } from './read.js';

const read = (text: string, schema: z.ZodType = z.unknown()) =>
  readYaml(text, schema, { file: 'f', code: 'BAD' }).value;
const lines = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => line(index)).join('\n');

it.each([
  ['brackets', '['.repeat(500_000), 'f:1:65: expected at most 64 levels'],
  ['lists in lists', '- '.repeat(100_000), 'f:1:129: expected at most 64 levels'],
  ['indentation', lines(500, (index) => `${' '.repeat(index)}a:`), 'f:65:66: expected at most 64 levels'],
  ['an alias in its own anchor', 'a: 1\nb: &b [*b]', 'f:2:8: expected at most 64 levels'],
  ['keys', lines(50_000, (index) => `k${index}: 1`), 'f:10001:1: expected at most 20000 keys and values'],
  ['aliases', `a: &a [${'1,'.repeat(1000)}]\nb: [${'*a,'.repeat(50)}]`, 'expected at most 20000 keys and values'],
])('refuses too much of %s at its place', (_name, text, message) => {
  expect(() => read(text)).toThrow(message);
});

it('reads all that is within the limits', async () => {
  const deepest = '['.repeat(64) + ']'.repeat(64);
  expect(JSON.stringify(read(deepest))).toBe(deepest);
  await fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 8 }), (value) => {
      expect(JSON.stringify(read(stringify(value)))).toBe(JSON.stringify(value));
    }),
    { seed: 1 },
  );
});

it('names the first 50 problems, and counts the others', () => {
  expect(() =>
    read(
      lines(60, () => '- a'),
      z.array(z.number()),
    ),
  ).toThrow(/f:50:3: .*\nf: and 10 more$/);
});
