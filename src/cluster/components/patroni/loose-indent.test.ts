import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parsePyYaml } from './pyyaml.js';

it('reads a value in brackets at any indentation, and keeps the lines after it', async () => {
  const lists = fc.array(fc.oneof(fc.string(), fc.array(fc.string(), { maxLength: 2 })), { maxLength: 4 });
  const reads = fc.property(lists, fc.nat(4), (list, indent) => {
    const lines = JSON.stringify(list, null, 1).split(/\n */);
    const { value, at } = parsePyYaml('p', `a:\n  b: ${lines.join(`\n${' '.repeat(indent)}`)}\n  c: 1`);
    expect(value).toEqual({ a: { b: list, c: 1 } });
    expect(at(['a', 'c'])).toEqual({ line: lines.length + 2, column: 3 });
  });
  await fc.assert(reads, { seed: 1 });
});

it('still names the line of a quote that is not closed', () => {
  expect(() => parsePyYaml('p', 'a: "x\nb: 1\nc: "y"\n')).toThrow(/^p:1:\d+: .*closing/);
});
