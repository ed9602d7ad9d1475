import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { shellQuoted } from '../../../core/shell.js';
import { expandWord, splitCommands } from './shell-commands.js';
import { parseTree, printTree } from './yaml-tree.js';

it('prints the value that it has parsed', async () => {
  const leaf = fc.oneof(fc.string(), fc.integer(), fc.boolean(), fc.constant(null));
  const value = fc.dictionary(fc.stringMatching(/^[a-z]{1,3}$/), fc.oneof(leaf, fc.array(leaf)));
  const property = fc.property(value, (one) => {
    expect(parse(printTree(parseTree('a', stringify([one, one])), String))).toEqual([one, one]);
  });
  await fc.assert(property, { seed: 99, numRuns: 100 });
});

it('gives back the words of a quoted command', async () => {
  const property = fc.property(fc.array(fc.string()), (words) => {
    const [command] = splitCommands({ path: 'a', line: 1, text: ['run', ...words].map(shellQuoted).join(' ') });
    expect(command?.words.slice(1).map(({ text }) => expandWord(text, () => undefined))).toEqual(words);
  });
  await fc.assert(property, { seed: 99, numRuns: 200 });
});

it.for<[string, string[]]>([
  ['a=$(b $(c "d)") | e); f', ['1 a=$(b $(c "d)") | e)', '1 f']],
  ['n=$((1 << 2))\nexec patroni', ['1 n=$((1 << 2))', '2 exec patroni']],
  ['if a; then\r\nb\r\nfi\r\nc\r\n', ['1? a', '2? b', '4 c']],
  ['[[ -f a ]] && b | c\nd && e', ['1? b', '1? c', '2 d', '2 e']],
  ['for etcd in a; do b; done 2>&1 >c', ['1? for a', '1? b', '1 > c']],
  ['case $1 in\netcd) case $a in b) c;; esac\nexec etcd;;\n*) d;;\nesac\ne', ['2? c', '3 exec etcd']],
  ['a ) b\nc', ['1 a', "1? eval ''"]],
])('splits %j into its commands', ([text, expected]) => {
  const commands = splitCommands({ path: 'a', line: 1, text }, 'etcd').map(
    ({ words, isConditional }) =>
      `${words[0]?.line}${isConditional ? '?' : ''} ${words.map((word) => word.text).join(' ')}`,
  );
  expect(commands).toEqual(expected);
});

it('refuses an anchor that contains itself', () => {
  expect(() => parseTree('a', 'x: &x [*x]')).toThrow(/^a:1:\d+: /);
});
