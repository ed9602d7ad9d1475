import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withOverride } from './compose-file.js';

it.each([
  ['docker-compose.yml', ['docker-compose.override.yml'], ['docker-compose.override.yml']],
  // Compose takes the first of each, whatever the other is called.
  ['compose.yaml', ['docker-compose.override.yml', 'compose.override.yaml'], ['compose.override.yaml']],
  ['docker-compose.yml', [], []],
  // Compose would read neither of these by itself.
  ['shop.yml', ['docker-compose.override.yml'], []],
  ['docker-compose.yml', ['compose.yaml', 'compose.override.yaml'], []],
])('reads %s with the override that Compose would take from %j', (name, others, overrides) => {
  const folder = mkdtempSync(join(tmpdir(), 'compose-'));
  for (const file of [name, ...others]) writeFileSync(join(folder, file), '');
  expect(withOverride(join(folder, name))).toEqual([name, ...overrides].map((file) => join(folder, file)));
});
