import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { AuditResult } from '../../src/commands/audit/result.js';
import { startCli } from './support/cli.js';
import { sshOptions, startDrill, withLab } from './support/lab.js';
import { auditWithoutRules } from './support/without-rules.js';

const LOOP_WAIT_MS = 10_000;
const RTO = ['--rto', '60s'];

const statesOf = ({ objectives }: AuditResult) => Object.fromEntries(objectives.map((one) => [one.name, one.state]));

/** The twin forces the handovers of `every-node-leads`, which a game day must not. */
function outagesOf({ drills }: AuditResult): Map<string, number> {
  const outages = drills.flatMap(({ name, measures }) =>
    measures.flatMap(({ kind, value, isForced }) => (kind === 'outage' && !isForced ? [[name, value] as const] : [])),
  );
  return new Map(outages);
}

/** The stack file of the lab, and then its game day. */
function gameDay() {
  return withLab({ name: 'agrees', shape: 'production' }, async (lab) => {
    vi.stubEnv('PGPASSFILE', lab.passwordFile);
    const path = join(lab.folder, 'stack.yaml');
    expect((await startCli(['import', ...sshOptions(lab), '-o', path])).exitCode).toBe(0);
    const { stdout } = await startDrill(lab, ['drill', '--via', lab.via ?? '', ...RTO, '--json']);
    return { stack: readFileSync(path, 'utf8'), real: JSON.parse(stdout) as AuditResult };
  });
}

// One cluster at a time: beside a second twin, a crashed PostgreSQL can start too late for PgBouncer's first retry.
it(
  "the twin of the lab's shape production has the objectives and outages of a game day",
  { timeout: 3_600_000 },
  async () => {
    const { stack, real } = await gameDay();
    const { result: twin } = await auditWithoutRules('agrees', { '--stack stack.yaml': stack }, RTO);
    expect.soft(statesOf(twin)).toEqual(statesOf(real));
    expect.soft(Object.values(statesOf(real))).not.toContain('unknown');

    const [onTwin, onLab] = [outagesOf(twin), outagesOf(real)];
    const both = [...onLab].flatMap(([name, ms]) => (onTwin.has(name) ? { name, ms, twinMs: onTwin.get(name) } : []));
    expect.soft(both.length).toBeGreaterThanOrEqual(13);
    expect(both.filter(({ ms, twinMs = 0 }) => Math.abs(ms - twinMs) > LOOP_WAIT_MS)).toEqual([]);
  },
);
