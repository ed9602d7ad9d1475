import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { program } from '../../src/cli/program.js';
import { scenariosOf } from './support/catalogue.js';
import { FILES_BY_SUITE, ofShard } from './support/suite.js';

it('gives each item to one shard', () => {
  expect(['1/3', '2/3', '3/3'].map((shard) => ofShard([1, 2, 3, 4], shard))).toEqual([[1, 4], [2], [3]]);
  expect(() => ofShard([1], 'one')).toThrow('expected a shard');
});

it('runs the default topology in test:catalogue, and the others too in test:all', { timeout: 60_000 }, async () => {
  const catalogue = await scenariosOf('catalogue');
  expect(catalogue).toEqual(expect.arrayContaining(await scenariosOf('quick')));
  expect(await scenariosOf('release')).toEqual(catalogue);
  expect(catalogue).not.toContain('consul-leader-kill');
  expect(await scenariosOf('all')).toEqual(expect.arrayContaining([...catalogue, 'consul-leader-kill']));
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
