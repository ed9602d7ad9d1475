import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { readInput } from '../../../../src/deployment/input/input.js';
import { planAudit } from '../../../../src/audit/plan/plan.js';
import { planChange, prepareRehearsal } from '../../../../src/audit/runbook/change.js';
import { operationsFor } from '../../../../src/audit/runbook/order.js';
import { judgeRehearsal } from '../../../../src/audit/runbook/rehearsal.js';
import { CASES } from '../../../../src/rules/testing/cases.js';
import { above, all, drop, replace, writeCluster, type Change } from '../../../../src/rules/testing/sample.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import type { Operation } from '../../../../src/scenario/steps/operations.js';
import { REPORTS, startCli } from '../../support/cli.js';

const withoutWatchdog = replace('mode: required', "mode: 'off'");
const withoutHints = CASES['rewind-without-hints'].change;
const withMany = all(
  withoutWatchdog,
  withoutHints,
  drop('failsafe_mode|pg_hba|- local|- host'),
  above('use_pg_rewind', "pg_hba: ['host all all 127.0.0.1/32 md5', 'host replication all all md5']"),
  replace(' on-marked-down shutdown-sessions', ''),
);

/** Runs the stored scenario of a rehearsal, with the operations that `choose` makes of the runbook's. */
async function rehearse(mistakes: Change, choose: (steps: Operation[], back: Operation[]) => Operation[]) {
  const directory = mkdtempSync(join(tmpdir(), 'runbook-'));
  const plan = await planAudit(await readInput(writeCluster(directory, { change: mistakes })), {});
  const change = await planChange(
    plan,
    plan.warnings.filter(({ isGuess }) => !isGuess),
  );
  const operations = choose(change.operations, operationsFor(plan, change.edits, 'before'));
  const file = join(directory, 'scenario.yaml');
  writeFileSync(file, stringify((await prepareRehearsal(plan, { ...change, operations }, {})).scenario));
  const { stdout, stderr, exitCode } = await startCli(['run', file, '--out', join(REPORTS, 'runbook'), '--json']);
  expect(stdout, stderr).toContain('"checks"');
  const result = JSON.parse(stdout) as RunResult;
  return { ...judgeRehearsal(result), exitCode, done: result.steps?.map(({ label }) => label) };
}

describe('a runbook on a running twin', () => {
  it('puts a watchdog in force, and keeps the leader', async () => {
    const { status, reason, done } = await rehearse(withoutWatchdog, (steps) => steps);
    expect(status, reason).toBe('rehearsed');
    expect(done?.join(' ')).toContain(
      'add-watchdog copy-patroni pause restart-patroni verify-device resume verify-watchdog',
    );
  });

  it('fails with a reload in place of the restarts', async () => {
    const reloading = (steps: Operation[]): Operation[] =>
      steps
        .filter((step) => !['pause', 'verify-device', 'resume'].includes(step.do))
        .map((step) => (step.do === 'restart-patroni' ? { ...step, do: 'reload-patroni' } : step));
    const { status, reason, exitCode } = await rehearse(withoutWatchdog, reloading);
    expect(reason).toContain('watchdog_failed');
    expect([status, exitCode]).toEqual(['failed', 1]);
  });

  it('restarts PostgreSQL for two pending settings', async () => {
    const { status, reason } = await rehearse(all(withoutHints, CASES['socket-in-data-dir'].change), (steps) => steps);
    expect(status, reason).toBe('rehearsed');
  });

  it('fails where PostgreSQL is not restarted', async () => {
    const { status, reason } = await rehearse(withoutHints, (steps) =>
      steps.filter((step) => step.do === 'edit-config' || step.do === 'verify-settings'),
    );
    expect(reason).toContain('waits for a restart');
    expect(status).toBe('failed');
  });

  it('has a rollback from new files, settings and restarts', async () => {
    const { status, reason, done, cost } = await rehearse(withMany, (steps, back) => [...steps, ...back]);
    expect(status, reason).toBe('rehearsed');
    for (const step of ['restart-patroni', 'reload-haproxy', 'restart-leader', 'verify-settings']) {
      expect(done?.filter((one) => one === step)).toHaveLength(2);
    }
    expect(cost?.totalMs).toBeGreaterThan(0);
  });
});
