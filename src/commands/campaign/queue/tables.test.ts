import { expect, it } from 'vitest';
import { CampaignTables } from './tables.js';

/** Tables whose database answers every query with these rows. */
const tablesWith = (...rows: unknown[]) => CampaignTables.open({ executeSql: () => Promise.resolve({ rows }) });

it('knows whether a host has measured itself', async () => {
  const facts = { host: 'node1', kernel: '6.8.0', engine: '29.1.0', storage: 'overlay2', cores: 2, memoryBytes: 8e9 };
  const measured = { ...facts, baselineMs: [22_000] };
  expect(await (await tablesWith({ facts: measured })).hostFacts('a', 'node1')).toEqual(measured);
  expect(await (await tablesWith()).hostFacts('a', 'node1')).toBeNull();
});
