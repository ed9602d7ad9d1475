import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AuditResult } from '../../../src/audit/result.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../support/cli.js';
import { startDrill, troubleOf, withLab } from '../support/lab.js';

it("a game day over SSH shows the two primaries of Debian's patroni@.service, and leaves the lab as it was", () =>
  withLab({ name: 'short', unit: 'patroni@' }, async (lab) => {
    const { stdout, stderr, exitCode } = await startDrill(lab, ['drill', '--drills', 'patroni-kill', '--json']);
    const { drills, closing, objectives, findings, record } = JSON.parse(stdout) as AuditResult;
    expect([...drills, closing], stderr).toMatchObject([
      { name: 'patroni-kill', state: 'harm' },
      { name: 'lead-returns', state: 'passed' },
    ]);
    expect(objectives.find(({ name }) => name === 'one-primary')?.state).toBe('missed');
    expect(findings[0]).toMatchObject({ harm: { kind: 'split-brain' }, cause: { rule: 'unit-no-restart' } });
    expect([exitCode, record?.leader.after]).toEqual([1, record?.leader.before]);

    // The main page, the run's own result and a replay say the same.
    const run = join(REPORTS, lab.name, 'drill', 'latest', drills[0]?.run ?? '');
    const { verdict, cause, checks, versions } = JSON.parse(readFileSync(join(run, 'run.json'), 'utf8')) as RunResult;
    expect(drills[0]?.runs).toMatchObject([{ verdict, cause }]);
    expect(JSON.parse((await startCli(['replay', run, '--json'])).stdout)).toMatchObject({ verdict: 'fail', cause });
    expect(Object.fromEntries(checks.map((check) => [check.name, check.verdict]))).toMatchObject({
      'stale-writes': 'fail',
      'fault-effective': 'pass',
      'nothing-left-behind': 'pass',
    });
    expect(cause).toContain('patroni@17-staging.service has Restart=no');
    expect(versions['haproxy']).toMatch(/^\d+\.\d+\.\d+$/);
    await expect.poll(() => troubleOf(lab), { timeout: 30_000, interval: 1000 }).toEqual([]);
  }));
