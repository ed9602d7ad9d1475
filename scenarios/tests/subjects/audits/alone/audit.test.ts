import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'vitest';
import type { AuditResult } from '../../../../../src/audit/result.js';
import { CASES } from '../../../../../src/rules/testing/cases.js';
import { OBJECTIVES, PLANTS, SECRET } from '../../../../../src/audit/testing/plants.js';
import { compareForecasts, startAudit } from '../../../support/audit.js';
import { REPORTS, said, startCli } from '../../../support/cli.js';

/** audit-short.test.ts has the first. The second has no run: a port without a limit of lag promises its readers nothing. */
const OTHER_PLANTS = PLANTS.filter(({ rule }) => !['asynchronous', 'no-lag-limit'].includes(rule));

function objectivesOf({ rtoMs, rpoMs } = OBJECTIVES) {
  return ['--rto', `${rtoMs}ms`, ...(rpoMs === undefined ? [] : ['--rpo', `${rpoMs}ms`])];
}

describe.concurrent('a mistake in a sound configuration', () => {
  it.for(OTHER_PLANTS)('$rule is forecast and found, and its fix proven', async (plant, { expect }) => {
    const { run, directory } = startAudit(plant.rule, plant, [
      ...objectivesOf(plant.objectives),
      '--drills',
      plant.drill,
    ]);
    const { stdout, stderr } = await run;
    const result = JSON.parse(stdout) as AuditResult;
    const { findings } = result;
    const { forecast, measured } = compareForecasts(result);
    expect(forecast, stderr).toEqual(measured);
    expect(forecast).toHaveLength(1);
    const harm = { kind: plant.harm, drill: plant.drill };
    // Only a person can add a member to a running DCS.
    const status = plant.rule === 'small-dcs' ? 'not-tried' : 'proven';
    expect(findings, stderr).toMatchObject([{ harm, cause: { rule: plant.rule, fix: { status } } }]);
    expect(existsSync(join(directory, findings[0]?.cause?.fix?.after?.run ?? '', 'report.html'))).toBe(true);
    const files = readdirSync(`${directory}/`, { recursive: true, encoding: 'utf8' }).map((file) =>
      join(directory, file),
    );
    expect(files.filter((file) => statSync(file).isFile() && readFileSync(file).includes(SECRET))).toEqual([]);
  });
});

it('a node that pg_hba lacks fails the audit, and the runbook mends the running twin', async ({ expect }) => {
  const { run } = startAudit('fails', CASES['hba-lacks-node'], ['--drills', 'every-node-leads']);
  const { stdout, stderr, exitCode } = await run;
  expect(JSON.parse(stdout), stderr).toMatchObject({
    findings: [
      {
        harm: { kind: 'stuck', logLine: expect.stringContaining('no pg_hba.conf entry') as string },
        cause: { at: expect.stringMatching(/db\d\.yml:\d+$/) as string, fix: { status: 'proven' } },
      },
    ],
    runbook: { status: 'rehearsed' },
  });
  expect(exitCode).toBe(1);
});

describe('the sound configuration', () => {
  it('passes in an audit that is interrupted and resumed', async ({ expect }) => {
    const { run, directory } = startAudit('sound', {}, objectivesOf());
    await said(run, /^\[1\/23\]/m);
    run.kill('SIGINT');
    const interrupted = await run;
    expect(interrupted.exitCode).toBe(130);
    const before = (JSON.parse(interrupted.stdout) as AuditResult).drills.filter(({ state }) => state === 'passed');
    expect(before.length).toBeGreaterThan(0);

    const { stdout, stderr, exitCode } = await startCli(['audit', '--resume', directory, '--json']);
    const { findings, warnings, drills, objectives } = JSON.parse(stdout) as AuditResult;
    expect(findings, stderr).toEqual([]);
    expect(warnings).toEqual([]);
    expect(objectives.map(({ name, state, forecast }) => [name, forecast?.state, state])).toEqual(
      ['rto', 'rpo', 'one-primary', 'integrity'].map((name) => [name, 'met', 'met']),
    );
    expect(
      drills.filter(({ state }) => state === 'passed'),
      stderr,
    ).toHaveLength(23);
    expect(drills).toEqual(expect.arrayContaining(before));
    expect(exitCode).toBe(0);
  });
});

describe('a compose project', () => {
  it('is measured as it is, with a real driver, and its fix is marked as not tried', async ({ expect }) => {
    const project = ['--compose', 'compose/examples/lab-c/docker-compose.yml', '--allow-faults'];
    const chosen = ['--drills', 'etcd-quorum-loss,disk-stall', '--clients', 'psycopg', '--rto', '45s'];
    const { stdout, stderr, exitCode } = await startCli(['drill', ...project, ...chosen, '--out', REPORTS, '--json']);
    const { findings, drills, remedies, record } = JSON.parse(stdout) as AuditResult;
    expect(findings[0], stderr).toMatchObject({ cause: { rule: 'no-failsafe', fix: { status: 'not-tried' } } });
    expect(drills.map(({ state }) => state)).toEqual(['harm']);
    expect(record?.leftOut.find(({ name }) => name === 'disk-stall')?.reason).toContain('on a copy');
    expect(readFileSync(join(REPORTS, 'drill/latest', drills[0]?.run ?? '', 'report.md'), 'utf8')).toContain('psycopg');
    expect(remedies).toMatchObject({ patchCommand: null, editConfig: expect.stringContaining('failsafe') as string });
    expect(exitCode).toBe(1);
  });
});
