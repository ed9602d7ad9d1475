import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { AuditResult } from '../../src/commands/audit/result.js';
import type { RunResult } from '../../src/verdict/judge/run-result.js';
import { REPORTS, startCli } from './support/cli.js';
import { sshOptions, startDrill, withLab } from './support/lab.js';
import { auditWithoutRules } from './support/without-rules.js';

const LOOP_WAIT_MS = 10_000;
const RTO = ['--rto', '60s'];

const statesOf = ({ objectives }: AuditResult) => Object.fromEntries(objectives.map((one) => [one.name, one.state]));

/** Earlier elections decide whether the virtual IP's host has the leader. If so, its death is that of `host-dies`. */
function failureIn(drill: string, directory: string): string {
  if (drill !== 'holder-dies') return drill;
  const { faults, leader } = JSON.parse(readFileSync(join(directory, 'runs', drill, 'run.json'), 'utf8')) as RunResult;
  return faults.some(({ node }) => node === leader.before) ? 'host-dies' : drill;
}

/** The twin forces the handovers of `every-node-leads`, which a game day must not. */
function outagesOf({ drills }: AuditResult, directory: string) {
  return drills.flatMap(({ name, measures }) =>
    measures.flatMap(({ kind, value, isForced }) =>
      kind === 'outage' && !isForced ? { name: failureIn(name, directory), ms: value } : [],
    ),
  );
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
    const { result: twin, directory } = await auditWithoutRules('agrees', { '--stack stack.yaml': stack }, RTO);
    expect.soft(statesOf(twin)).toEqual(statesOf(real));
    expect.soft(Object.values(statesOf(real))).not.toContain('unknown');
    expect.soft(JSON.stringify(real)).toContain('The host gave up any virtual IP');

    const [onTwin, onLab] = [outagesOf(twin, directory), outagesOf(real, join(REPORTS, 'agrees', 'drill', 'latest'))];
    const both = onLab.flatMap((one) =>
      onTwin.flatMap(({ name, ms }) => (name === one.name ? { ...one, twinMs: ms } : [])),
    );
    expect.soft(new Set(both.map(({ name }) => name)).size).toBeGreaterThanOrEqual(13);
    expect(both.filter(({ ms, twinMs }) => Math.abs(ms - twinMs) > LOOP_WAIT_MS)).toEqual([]);
  },
);
