import { expect, it } from 'vitest';
import { scenariosOf } from './support/catalogue.js';
import { ofShard } from './support/suite.js';

it('gives each item to one shard', () => {
  expect(['1/3', '2/3', '3/3'].map((shard) => ofShard([1, 2, 3, 4], shard))).toEqual([[1, 4], [2], [3]]);
  expect(() => ofShard([1], 'one')).toThrow('expected a shard');
});

it('runs the default topology in test:catalogue, and the others too in test:all', { timeout: 60_000 }, async () => {
  const catalogue = await scenariosOf('catalogue');
  expect(catalogue).toEqual(expect.arrayContaining(await scenariosOf('quick')));
  expect(catalogue).not.toContain('consul-leader-kill');
  expect(await scenariosOf('all')).toEqual(expect.arrayContaining([...catalogue, 'consul-leader-kill']));
});
