import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { program } from '../../../src/cli/program.js';
import { progressLine } from '../../../src/cli/progress.js';
import { scenariosOf } from './catalogue.js';
import { FILES_BY_SUITE, ofShard } from './suite.js';
import { GROUPS, selectGroups } from './groups.js';
import { rewordPlanted } from './planted.js';

it('gives each item to one shard', () => {
  expect(['1/3', '2/3', '3/3'].map((shard) => ofShard([1, 2, 3, 4], shard))).toEqual([[1, 4], [2], [3]]);
  expect(() => ofShard([1], 'one')).toThrow('expected a shard');
});

it('runs the default topology in test:catalogue, and the others in test:groups', { timeout: 60_000 }, async () => {
  const catalogue = await scenariosOf('catalogue');
  expect(catalogue).toEqual(expect.arrayContaining(await scenariosOf('quick')));
  expect(await scenariosOf('release')).toEqual(catalogue);
  expect(catalogue).not.toContain('consul-leader-kill');
  const others = await scenariosOf('groups');
  expect(others).toContain('consul-leader-kill');
  expect([...catalogue, ...others].toSorted()).toEqual((await scenariosOf('all')).toSorted());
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

it('has each file of real tests either in test:release or in one group', () => {
  const files = readdirSync(new URL('.', import.meta.url)).filter((name) => name.endsWith('.test.ts'));
  const listed = ['suite', ...FILES_BY_SUITE.release, ...Object.values(GROUPS).flatMap((group) => group.files)];
  expect(listed.map((name) => `${name}.test.ts`).toSorted()).toEqual(files.toSorted());
});

it('names only code that exists in the groups', () => {
  const paths = Object.values(GROUPS).flatMap(({ code }) => code);
  expect(paths.filter((path) => !existsSync(new URL(`../../${path}`, import.meta.url)))).toEqual([]);
});

it.each([
  ['src/audit/game-day/drill.ts', ['audits', 'drills']],
  ['scenarios/tests/swarm.test.ts', ['campaigns']],
  ['src/audit/audit.test.ts', []],
  ['README.md', []],
])('selects for a change of %s the groups %j', (path, groups) => {
  expect(selectGroups([path])).toEqual(groups);
});

it('starts every command in test:release', () => {
  const files = [
    ...FILES_BY_SUITE.release.map((name) => `${name}.test.ts`),
    'catalogue.test.ts',
    'support/cli.ts',
    'support/lab.ts',
    'support/audit.ts',
  ];
  const text = files.map((file) => readFileSync(new URL(file, import.meta.url), 'utf8')).join('');
  const commands = program(() => undefined).commands.map((command) => command.name());
  expect(commands.filter((name) => !new RegExp(`[[(]\\s*'${name}'`).test(text))).toEqual([]);
});
