import { expect, it } from 'vitest';
import { planAims } from '../../../src/run/steps/plan-aims.js';
import { selectScenarios } from '../../../src/scenario/file/select.js';
import { AIMED_FAILURES } from './aimed-failures.js';
import { scenarioNamed } from './catalogue.js';

it('the sweep has the steps of every failure of the list that is aimed', async () => {
  const settings = { failsafeMode: false, primaryStartTimeoutMs: 300_000, synchronousMode: true };
  const names = await selectScenarios({ names: [], all: false, tag: 'acceptance' });
  const all = await Promise.all(names.map(scenarioNamed));
  const swept = all.filter(({ name }) => AIMED_FAILURES.some(({ scenario }) => scenario === name));
  const sweptSteps = new Set(swept.map(({ steps }) => JSON.stringify(steps)));
  const aimed = all.filter(({ steps }) => planAims(steps, settings, false).size > 0);
  expect(aimed.length).toBeGreaterThan(15);
  expect(aimed.filter(({ steps }) => !sweptSteps.has(JSON.stringify(steps))).map(({ name }) => name)).toEqual([]);
});
