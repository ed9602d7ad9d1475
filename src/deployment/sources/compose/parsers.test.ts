import fc from 'fast-check';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { shellQuoted } from '../../../core/shell.js';
import { expandWord, splitCommands } from './shell-commands.js';
import { parseTree, printTree } from './yaml-tree.js';

it('prints the value that it has parsed', () => {
  const leaf = fc.oneof(fc.string(), fc.integer(), fc.boolean(), fc.constant(null));
  const value = fc.dictionary(fc.stringMatching(/^[a-z]{1,3}$/), fc.oneof(leaf, fc.array(leaf)));
  const property = fc.property(value, (one) => {
    expect(parse(printTree(parseTree('a', stringify([one, one])), String))).toEqual([one, one]);
  });
  fc.assert(property, { seed: 99, numRuns: 100 });
});

it('gives back the words of a quoted command', () => {
  const property = fc.property(fc.array(fc.string()), (words) => {
    const [command] = splitCommands({ path: 'a', line: 1, text: ['run', ...words].map(shellQuoted).join(' ') });
    expect(command?.words.slice(1).map(({ text }) => expandWord(text, () => undefined))).toEqual(words);
  });
  fc.assert(property, { seed: 99, numRuns: 200 });
});

it('refuses an anchor that contains itself', () => {
  expect(() => parseTree('a', 'x: &x [*x]')).toThrow(/^a:1:\d+: /);
});
