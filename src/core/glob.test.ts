import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { matchesName, matchesWord } from './glob.js';

it.each([
  ['[A-Z]*', 'Main.conf', true],
  ['[A-Z]*', '10.conf', false],
  ['[!_]*', 'a.conf', true],
  ['[!_]*', '_a.conf', false],
  ['[2-9]0*', '20-a.conf', true],
  ['[2-9]0*', '10-a.conf', false],
  ['*.conf', '.hidden.conf', false],
  ['.*', '.hidden', true],
  ['a (1).conf', 'a (1).conf', true],
  ['a+b.?ni', 'a+b.ini', true],
  ['!a', 'b', false],
])('the glob %s matches the file %s: %s', (glob, name, matches) => {
  expect(matchesName(name, glob)).toBe(matches);
});

it("matches a word as bash's case does", async () => {
  const text = (...parts: string[]) => fc.array(fc.constantFrom(...parts), { maxLength: 4 }).map((all) => all.join(''));
  const plain = ['a', 'b', '/', '.', ' ', '"', '(', ')', '|', '+', '{', '}', '$', '^', '!', '\n'];
  const globs = text(...plain, '*', '*', '*', '*', '?', '[a-c]', '[!a]');
  const pairs = await fc.sample(fc.tuple(text(...plain), globs), { seed: 1, numRuns: 3000 });
  const script = 'while [ $# -gt 0 ]; do case "$1" in $2) echo true;; *) echo false;; esac; shift 2; done';
  const said = execFileSync('bash', ['-c', script, 'bash', ...pairs.flat()], { encoding: 'utf8' }).split('\n');
  expect(pairs.filter(([word, glob], index) => String(matchesWord(word, glob)) !== said[index])).toEqual([]);
});
