import { availableParallelism } from 'node:os';
import { expect, it } from 'vitest';
import { EnvironmentError } from '../../core/errors.js';
import { countStacks, readCapacity } from './capacity.js';

const GIB = 1024 ** 3;

it.each([
  [2, 1.9, 2],
  [2, 8, 3],
  [10, 1.9, 2],
  [10, 0.5, 1],
  [32, 64, 6],
])('%i cores and %d GiB carry %i light stacks', (cores, gibibytes, stacks) => {
  expect(countStacks({ cores, memoryBytes: gibibytes * GIB }, (all) => all + 1)).toBe(stacks);
});

it('takes the cores of the smaller machine, and the memory of the engine', async () => {
  const read = (cores: number) => readCapacity(() => Promise.resolve({ cores, memoryBytes: GIB }));
  expect(await read(1)).toEqual({ cores: 1, memoryBytes: GIB });
  expect(await read(4096)).toEqual({ cores: availableParallelism(), memoryBytes: GIB });
});

it('has room for one stack without an engine', async () => {
  const capacity = await readCapacity(() => Promise.reject(new EnvironmentError('no engine')));
  expect(countStacks(capacity, (all) => all + 1)).toBe(1);
});
