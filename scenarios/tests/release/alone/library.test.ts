import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../../../../src/core/paths.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { readmeExamples } from '../../../../src/commands/library/testing/readme.js';
import { REPORTS } from '../../support/cli.js';

/** A user's project with the first example of the manual as its only test. */
function makeProject(name: string): string {
  const project = join(REPORTS, 'library', name);
  rmSync(project, { recursive: true, force: true });
  mkdirSync(join(project, 'node_modules'), { recursive: true });
  symlinkSync(packageRoot(), join(project, 'node_modules', 'patroni-chaos'));
  const example = readmeExamples().find(({ name }) => name === 'failover.test.ts');
  writeFileSync(join(project, 'failover.test.ts'), example?.text ?? '');
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  // Keeps vitest from using the configuration of the package around it.
  writeFileSync(join(project, 'vitest.config.js'), 'export default {};');
  return project;
}

interface VitestReport {
  testResults: { assertionResults: { title: string; status: string; failureMessages: string[] }[] }[];
}

/** Runs the tests of the project whose names match, as its owner would. Returns their results. */
async function runTests(project: string, pattern: string, environment: Record<string, string> = {}) {
  const vitest = join(packageRoot(), 'node_modules', 'vitest', 'vitest.mjs');
  const args = [
    'run',
    '--root',
    project,
    '-t',
    pattern,
    '--reporter=default',
    '--reporter=json',
    '--outputFile=report.json',
  ];
  const { exitCode, all } = await execa('node', [vitest, ...args], {
    cwd: project,
    reject: false,
    all: true,
    env: { NO_COLOR: '1', VITEST: '', ...environment },
  });
  const report = JSON.parse(readFileSync(join(project, 'report.json'), 'utf8')) as VitestReport;
  const results = report.testResults.flatMap(({ assertionResults }) => assertionResults);
  return { exitCode, all, results: results.filter(({ status }) => status !== 'skipped') };
}

describe('patroni-chaos as a library', () => {
  it('runs the first example of the manual on a real stack, with the report as attachment', async () => {
    const project = makeProject('readme');
    const { exitCode, all, results } = await runTests(project, 'leader-stop');
    const run = join(project, 'reports', 'leader-stop', 'latest', 'run.json');
    const result = JSON.parse(readFileSync(run, 'utf8')) as RunResult;
    expect(result, all).toMatchObject({ scenario: 'leader-stop', seed: 42, verdict: 'pass' });
    expect(exitCode, all).toBe(0);
    expect(results).toMatchObject([{ title: 'leader-stop', status: 'passed' }]);
    const attached = readdirSync(join(project, '.vitest', 'attachments'));
    expect(attached).toEqual([expect.stringMatching(/^leader-stop-report.*\.html$/)]);
  });

  it('fails plainly where there is no engine, and installs nothing', async () => {
    const project = makeProject('no-engine');
    const { exitCode, results } = await runTests(project, 'leader-stop', { DOCKER_HOST: 'unix:///nonexistent.sock' });
    expect(exitCode).toBe(1);
    expect(results[0]?.failureMessages.join('\n')).toMatch(/nonexistent\.sock/);
  });
});
