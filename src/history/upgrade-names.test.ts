import { expect, it } from 'vitest';
import { upgradeNames } from './upgrade-names.js';

it('swaps names in one pass, and leaves paths and containers', () => {
  const text = 'patroni1 follows patroni2. postgres_rw/patroni1, logs/patroni1.log, patroni2.yml, chaos-patroni1-1';
  expect(upgradeNames(text, { patroni1: 'patroni2', patroni2: 'patroni1' })).toBe(
    'patroni2 follows patroni1. postgres_rw/patroni2, logs/patroni1.log, patroni2.yml, chaos-patroni1-1',
  );
});
