import { expect, it } from 'vitest';
import { Findings } from '../../source/section.js';
import { parsePatroniYaml, tryPyYaml } from './pyyaml.js';
import { mergedSection } from './source/source.js';

// scenarios/tests/subjects/readers/patroni-loader.test.ts compares such texts with Patroni's own loader.

it.each([
  ['a:\n  ttl: 20\t# seconds', '2:10'],
  ['a:\t1', '1:3'],
  ['a: one\ttwo', '1:7'],
  ['a: 1\n\t\nb: 2', '2:1'],
  ['a: "\u001b"', '1:5'],
  ['a: &x 1\nb: &x 2', '2:4'],
  ['a: &x.y 1', '1:6'],
  ['password: !vault secret', '1:18'],
  ['a: !!int secret', '1:10'],
  ['a: =', '1:4'],
  ['a: 2027-02-30', '1:4'],
  ['a: [/replica?secret]', '1:13'],
  ['a: 1\n: 2', '2:1'],
])('refuses %j at %s, although it is YAML', (text, place) => {
  expect(() => parsePatroniYaml('p.yml', text)).toThrow(new RegExp(`^p\\.yml:${place}: expected (?!.*secret)`));
  expect(tryPyYaml(text)).toBeDefined();
});

it.each([
  ['a: "x\ty" # one\ttwo', 'x\ty'],
  ['a: |\n  x\ty\n', 'x\ty\n'],
  ['a:\n|\n  x\n', 'x\n'],
  ['a: /replica?lag=1', '/replica?lag=1'],
  ['a: !!str 5', '5'],
  ['a: 2028-02-29', '2028-02-29'],
  ['? a\n: 1', 1],
])('accepts %j', (text, a) => {
  expect(parsePatroniYaml('p.yml', text).value).toEqual({ a });
});

it("refuses a file with only comments in a node's directory", () => {
  const files = ['name: db1\n', '# later\n'].map((text, index) => ({
    path: `${index}.yml`,
    text,
    bytes: Buffer.from(text),
  }));
  expect(() => mergedSection(files, [], new Findings())).toThrow(/^1\.yml:1:1: /);
});
