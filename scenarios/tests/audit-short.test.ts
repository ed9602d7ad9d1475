import { expect, it } from 'vitest';
import type { AuditResult } from '../../src/commands/audit/result.js';
import { CASES } from '../../src/commands/audit/testing/cases.js';
import { startAudit } from './support/audit.js';

it('the sample passes the drills that decide its RPO', async () => {
  const drills = 'every-node-leads,diverged-leader-returns,patroni-frozen,silent-cut';
  const { stdout, stderr, exitCode } = await startAudit('passes', {}, ['--rpo', '0', '--drills', drills]).run;
  const { objectives, findings, warnings } = JSON.parse(stdout) as AuditResult;
  expect({ findings, warnings }, stderr).toEqual({ findings: [], warnings: [] });
  expect(
    objectives.map(({ state }) => state),
    stderr,
  ).toEqual(['met', 'met', 'met']);
  expect(exitCode).toBe(0);
});

it('a node that pg_hba lacks fails the audit, and the runbook mends the running twin', async () => {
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
