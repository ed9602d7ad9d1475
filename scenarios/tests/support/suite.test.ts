import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { program } from '../../../src/cli/program.js';
import { progressLine } from '../../../src/cli/progress.js';
import { selectScenarios } from '../../../src/scenario/file/select.js';
import { listCatalogue } from './catalogue.js';
import { PLANTED, rewordPlanted } from './planted.js';
import { ofShard } from './shard.js';

const TESTS = join(import.meta.dirname, '..');
const findFiles = (...patterns: string[]) => globSync(patterns, { cwd: TESTS });

it('gives each item to one shard', () => {
  expect(['1/3', '2/3', '3/3'].map((shard) => ofShard([1, 2, 3, 4], shard))).toEqual([[1, 4], [2], [3]]);
  expect(() => ofShard([1], 'one')).toThrow('expected a shard');
});

it('has each scenario in one half of the catalogue', { timeout: 60_000 }, async () => {
  const [ofDefault, others] = [await listCatalogue('default topology'), await listCatalogue('other topologies')];
  expect(ofDefault).toEqual(expect.arrayContaining(await selectScenarios({ names: [], all: false, tag: 'core' })));
  expect(others).toContain('consul-leader-kill');
  const all = [...(await selectScenarios({ names: [], all: true })), ...PLANTED.map(({ name }) => name)];
  expect([...ofDefault, ...others].toSorted()).toEqual(all.toSorted());
});

it.each([
  ['frozen-patroni', 'fail', 'planted bug found'],
  ['frozen-patroni', 'fail (repeated)', 'planted bug found (repeated)'],
  ['frozen-patroni', 'pass', 'planted bug missed'],
  ['frozen-patroni', 'inconclusive', 'inconclusive'],
  ['leader-kill', 'fail', 'fail'],
])('shows the progress "%s: %s" as "%s"', (name, verdict, shown) => {
  const line = progressLine('5/5', { name, outcome: `${verdict}, writes down 7.1 s` });
  expect(rewordPlanted(line)).toBe(`[5/5] ${name}: ${shown}, writes down 7.1 s`);
});

it('has no test file outside the folders that vitest reads', () => {
  const read = findFiles('{quick,ordinary,support}/*.test.ts', '{audit,release,subjects}/**/*.test.ts');
  expect(findFiles('**/*.test.ts').filter((file) => !read.includes(file))).toEqual([]);
});

it('gives each file of real tests its own name, which is its scope', () => {
  const names = findFiles('{quick,audit,release,subjects}/**/*.test.ts').map((file) => basename(file));
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

it('starts every command in test:release', () => {
  const files = findFiles('{audit,release}/**/*.test.ts', 'support/{cli,lab,audit}.ts');
  const text = files.map((file) => readFileSync(join(TESTS, file), 'utf8')).join('');
  const commands = program(() => undefined).commands.map((command) => command.name());
  expect(commands.filter((name) => !new RegExp(`[[(]\\s*'${name}'`).test(text))).toEqual([]);
});
