import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { packageRoot } from '../../../../src/core/paths.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { exampleRun } from '../../../../src/verdict/report/testing/example.js';

const RUNS: Record<string, Pick<RunResult, 'verdict' | 'cause'>> = {
  passed: { verdict: 'pass', cause: null },
  impossible: { verdict: 'skipped', cause: 'Bandwidth is not possible here: no hashlimit.' },
  skipped: { verdict: 'skipped', cause: 'This Patroni has no quorum commit.' },
  inconclusive: { verdict: 'inconclusive', cause: 'The machine could not keep up.' },
  failed: { verdict: 'fail', cause: 'Writes never came back.' },
};

it.each([
  [['passed', 'impossible'], 0],
  [['impossible'], 2],
  [['passed', 'skipped'], 2],
  [['passed', 'impossible', 'inconclusive'], 2],
  [['impossible', 'failed'], 1],
])("CI's report of %j exits with %i", async (names, code) => {
  const folder = mkdtempSync(join(tmpdir(), 'ci-report-'));
  for (const scenario of names) {
    const run = join(folder, 'part-1', scenario, '20260101T120000Z-42');
    mkdirSync(run, { recursive: true });
    writeFileSync(join(run, 'run.json'), JSON.stringify({ ...exampleRun().result, scenario, ...RUNS[scenario] }));
  }
  const env = { GITHUB_STEP_SUMMARY: join(folder, 'summary'), PULL_REQUEST: '' };
  const { exitCode, stderr } = await execa(join(packageRoot(), '.ci', 'report'), [folder], { env, reject: false });
  expect({ exitCode, stderr }).toEqual({ exitCode: code, stderr: '' });
});
