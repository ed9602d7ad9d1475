import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert, expect, it } from 'vitest';
import type { AuditResult } from '../../../../src/audit/result.js';
import { PLANTS } from '../../../../src/audit/testing/plants.js';
import { compareForecasts, startAudit } from '../../support/audit.js';

// One drill takes an audit through all its stages: a failover that does harm, the runbook on a running twin, and the
// same failover without the harm.
it('asynchronous replication loses writes and fails the audit, and after the runbook none are lost', async () => {
  const plant = PLANTS.find(({ rule }) => rule === 'asynchronous');
  assert(plant);
  // As in an audit with all drills, the runs go through the queue, and the rehearsal does not wait for the drill.
  const options = ['--rto', '45s', '--rpo', '0', '--drills', plant.drill, '--workers', '2'];
  const { run, directory } = startAudit('short', plant, options);
  const { stdout, stderr, exitCode } = await run;
  const result = JSON.parse(stdout) as AuditResult;
  expect(result, stderr).toMatchObject({
    findings: [
      {
        harm: { kind: 'loss', drill: 'leader-diverged' },
        cause: {
          rule: 'asynchronous',
          at: expect.stringMatching(/db1\.yml:\d+$/) as string,
          fix: { status: 'proven' },
        },
      },
    ],
    runbook: { status: 'rehearsed' },
  });
  expect(compareForecasts(result)).toEqual({ forecast: ['rpo'], measured: ['rpo'] });
  expect(exitCode).toBe(1);
  // The twin has got every printed step, and none has stopped.
  const log = readFileSync(join(directory, result.runbook?.run ?? '', 'runbook.log'), 'utf8');
  expect(log.match(/(?<=^# ).*/gm)).toEqual(
    result.runbook?.steps.slice(1).map(({ text }) => text.replace(/before-\w+/, 'before-rehearsal')),
  );
  expect(log).not.toContain('#> STOPPED');
});
