import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { exampleRun } from '../../verdict/report/testing/example.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { conclusiveRuns, tellingRuns } from './find-runs.js';

let out: string;
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'matrix-'));
});
afterEach(() => {
  rmSync(out, { recursive: true });
});

/** Stores a run of `leader-kill` on bookworm. */
function store(name: string, changes: Partial<RunResult>): void {
  const directory = join(out, 'bookworm', 'leader-kill', name);
  mkdirSync(directory, { recursive: true });
  const result = { ...exampleRun().result, scenario: 'leader-kill', profile: 'fast', ...changes };
  writeFileSync(join(directory, 'run.json'), JSON.stringify(result));
}

async function kept(choose = conclusiveRuns): Promise<string[]> {
  const prepared = await Promise.all(
    ['leader-kill', 'steady'].map(async (name) => loadScenarioFile(await findScenario(name))),
  );
  return (await choose(join(out, 'bookworm'), prepared, out)).map(({ path }) => path);
}

it('resumes a matrix after the newest run of each scenario that passed or failed', async () => {
  expect(await kept()).toEqual([]);
  store('1', { verdict: 'pass' });
  store('2', { verdict: 'fail' });
  store('3', { verdict: 'inconclusive' });
  expect(await kept()).toEqual(['bookworm/leader-kill/2']);
});

it('runs a scenario again that ran with another profile or replication', async () => {
  store('1', { verdict: 'pass', profile: 'production' });
  store('2', { verdict: 'pass', replication: 'strict' });
  expect(await kept()).toEqual([]);
});

it('shows a run that could not tell only where none passed or failed, and never one that broke off', async () => {
  const { harness } = exampleRun().result;
  const brokenOff: Partial<RunResult> = {
    verdict: 'inconclusive',
    harness: { ...harness, phasesMs: { faults: 1600 } },
  };
  store('1', brokenOff);
  expect(await kept(tellingRuns)).toEqual([]);
  store('2', { verdict: 'inconclusive' });
  store('3', brokenOff);
  expect(await kept(tellingRuns)).toEqual(['bookworm/leader-kill/2']);
  store('1', { verdict: 'pass' });
  expect(await kept(tellingRuns)).toEqual(['bookworm/leader-kill/1']);
});
