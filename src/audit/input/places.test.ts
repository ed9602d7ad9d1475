import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readInput } from '../../deployment/input/input.js';
import { placeOf } from '../../deployment/input/places.js';
import { above, drop, replace, writeCluster } from '../../rules/testing/sample.js';

const OLD = 'master_start_timeout: 300';

it.for([
  ['its old name', replace('primary_start_timeout: 0', OLD), OLD],
  ['its new name, which wins', above('failsafe_mode', OLD), 'primary_start_timeout: 0'],
  ['its section, without either', drop('primary_start_timeout'), 'dcs:'],
] as const)('the place of a renamed setting is the line of %s', async ([, change, expected]) => {
  const input = await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'places-')), { change }));
  const [path = '', line] = placeOf(input, { of: 'dynamic', path: ['primary_start_timeout'] })?.split(':') ?? [];
  expect(readFileSync(path, 'utf8').split('\n')[Number(line) - 1]?.trim()).toBe(expected);
});
