import { expect, it } from 'vitest';
import { withSources } from '../sources/testing/import-texts.js';
import { readInput } from './input.js';

it('checks the file of clients before any drill', async () => {
  const files = { 'c.yaml': 'clients:\n  - { name: a, driver: nonesuch }' };
  await expect(withSources(files, ({ patroni }) => readInput({ clients: String(patroni) }))).rejects.toThrow(
    /c\.yaml:2:\d+: .*nonesuch/,
  );
});
