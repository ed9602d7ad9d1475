import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { commandsOf } from '../../../src/run/output/reproduce.js';
import { findScenario } from '../../../src/scenario/file/find.js';
import { parseScenario } from '../../../src/scenario/file/load.js';
import { judge } from '../../../src/verdict/judge/judge.js';
import { renderBriefSummary } from '../../../src/verdict/report/summary.js';
import { countLines } from '../../../src/verdict/report/testing/count-lines.js';
import { listDifferences } from './compare.js';
import { locateStored, readStoredRun, STORED } from './stored.js';
import { CELLS } from './table.js';

const stored = CELLS.filter(({ name }) => existsSync(`${locateStored(name)}.json.br`));

it.for(stored.map((cell) => [cell.name, cell] as const))('prints the stored result of %s', async ([name, cell]) => {
  const run = readStoredRun(name);
  const { scenario } = await parseScenario(run.scenario, 'scenario.yaml', { hasRun: true });
  const result = judge(scenario, run.events);
  const commands = await commandsOf(result, await findScenario(cell.scenario));
  const text = renderBriefSummary(result, run.events, { width: 80, color: false, runDir: 'reports', ...commands });
  if (result.verdict === 'pass' && !result.state) expect(countLines(text)).toBeLessThanOrEqual(14);
  // A wrong result says so in its stored text, so that it cannot be accepted unnoticed.
  const differences = listDifferences(cell, result, text, run.probed).map((one) => `WRONG: ${one}\n`);
  await expect([text, ...differences].join('')).toMatchFileSnapshot(`${locateStored(name)}.txt`);
});

// An RTO takes the place of the limit that the settings give, and would hide a wrong one.
it.for(stored.filter(({ scenario, name }) => name.endsWith(`/${scenario}`)).map(({ name }) => name))(
  'the timers explain the outage of the sound cluster %s without its RTO',
  async (name) => {
    const run = readStoredRun(name);
    const { scenario } = await parseScenario(run.scenario, 'scenario.yaml', { hasRun: true });
    const { checks } = judge({ ...scenario, userOptions: undefined }, run.events);
    expect(checks.find((check) => check.name === 'write-outage')?.verdict).toBe('pass');
  },
);

it('stores at least 30 cells of all set-ups, each with one history and one text, in at most 5 MB', () => {
  expect(stored.length).toBeGreaterThanOrEqual(30);
  expect(new Set(stored.map(({ setup }) => setup))).toEqual(new Set(CELLS.map(({ setup }) => setup)));
  const files = readdirSync(STORED).map((file) => join(STORED, file));
  const expected = stored.flatMap(({ name }) => [`${locateStored(name)}.json.br`, `${locateStored(name)}.txt`]);
  expect(files.filter((file) => !expected.includes(file))).toEqual([]);
  expect(files.reduce((sum, file) => sum + statSync(file).size, 0)).toBeLessThan(5_000_000);
});
