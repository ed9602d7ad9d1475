import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { ShownPlan } from '../../../../../src/audit/game-day/plan-page.js';
import type { AuditResult, DrillOutcome } from '../../../../../src/audit/result.js';
import { isMisplaced } from '../../../../../src/history/placement.js';
import type { Lab } from '../../../../../src/targets/lab/lab.js';
import { arrangeLab } from '../../../support/arrange-lab.js';
import { REPORTS, startCli } from '../../../support/cli.js';
import { leaderOf, patronictl, sshOptions, startDrill, troubleOf, withLab } from '../../../support/lab.js';
import { auditWithoutRules } from '../../../support/without-rules.js';

const LOOP_WAIT_MS = 10_000;
const RTO = ['--rto', '60s'];

const statesOf = ({ objectives }: AuditResult) => Object.fromEntries(objectives.map((one) => [one.name, one.state]));

function outagesOf(drills: readonly DrillOutcome[]) {
  return drills.flatMap(({ name, measures }) =>
    measures.flatMap(({ kind, value }) => (kind === 'outage' ? { name, ms: value } : [])),
  );
}

/** Where each drill has found the roles that it asks for. */
function listPlacements(drills: readonly DrillOutcome[]): string[] {
  const all = drills.flatMap(({ name, placement }) =>
    (placement?.roles ?? []).flatMap(({ role, wanted, found }) => (wanted ? `${name} ${role} ${found}` : [])),
  );
  return all.toSorted();
}

function startGameDay(lab: Lab, ...options: string[]) {
  return startDrill(lab, ['drill', '--via', lab.via ?? '', ...RTO, ...options, '--json']);
}

/** The plan changes nothing, the game day follows it, and the lab ends as it began. */
async function runPlannedGameDay(lab: Lab): Promise<AuditResult> {
  const leader = await leaderOf(lab);
  const options = [...sshOptions(lab), '--via', lab.via ?? '', ...RTO, '--out', join(REPORTS, lab.name), '--json'];
  const planned = await startCli(['drill', ...options]);
  expect(planned.exitCode, planned.stderr).toBe(0);
  // The timeline of every member.
  expect((await patronictl(lab, 'list -f tsv')).match(/\t(running|streaming)\t1\b/g)).toHaveLength(3);

  const { stdout, exitCode } = await startGameDay(lab);
  const result = JSON.parse(stdout) as AuditResult;
  const { drills } = JSON.parse(planned.stdout) as ShownPlan;
  // Without a watchdog, nothing ends the PostgreSQL of a Patroni that hangs.
  const expected = drills.map(({ name }) => [name, name === 'patroni-freeze' ? 'harm' : 'passed']);
  expect.soft(result.drills.map(({ name, state }) => [name, state])).toEqual(expected);
  expect
    .soft(result.objectives.filter(({ state }) => state !== 'met'))
    .toMatchObject([{ name: 'one-primary', state: 'missed' }]);
  expect.soft([exitCode, await leaderOf(lab), await troubleOf(lab)]).toEqual([1, leader, []]);
  return result;
}

/** A game day moves no role. Where a drill has met another placement than its own, the test arranges that one. */
async function runInPlacement(lab: Lab, drill: DrillOutcome): Promise<DrillOutcome[]> {
  if (!drill.placement?.roles.some(isMisplaced)) return [drill];
  await arrangeLab(lab, drill.placement);
  const { stdout } = await startGameDay(lab, '--drills', drill.name);
  return (JSON.parse(stdout) as AuditResult).drills.filter(({ name }) => name === drill.name);
}

/** The stack file of the lab, its game day, and each drill in its own placement. */
function drillLab(): Promise<{ stack: string; real: AuditResult; placed: DrillOutcome[] }> {
  return withLab({ name: 'agrees', shape: 'production' }, async (lab) => {
    vi.stubEnv('PGPASSFILE', lab.passwordFile);
    const path = join(lab.folder, 'stack.yaml');
    expect((await startCli(['import', ...sshOptions(lab), '-o', path])).exitCode).toBe(0);
    const real = await runPlannedGameDay(lab);
    const placed: DrillOutcome[] = [];
    for (const drill of real.drills) placed.push(...(await runInPlacement(lab, drill)));
    return { stack: readFileSync(path, 'utf8'), real, placed };
  });
}

// One cluster at a time, since this test compares all times.
it(
  "the twin of the lab's shape production has the objectives and outages of a game day",
  { timeout: 3_600_000 },
  async () => {
    const { stack, real, placed } = await drillLab();
    const { result: twin } = await auditWithoutRules('agrees', { '--stack stack.yaml': stack }, RTO);
    expect.soft(statesOf(twin)).toEqual(statesOf(real));
    expect.soft(JSON.stringify(real)).toContain('The host gave up any virtual IP');

    expect.soft(listPlacements(twin.drills)).toContain('leader-kill virtualIp same-host');
    expect.soft(twin.drills.filter(({ placement }) => placement?.roles.some(isMisplaced))).toEqual([]);
    expect.soft(listPlacements(placed)).toEqual(listPlacements(twin.drills));

    const onTwin = outagesOf(twin.drills);
    const both = outagesOf(placed).flatMap((one) =>
      onTwin.flatMap(({ name, ms }) => (name === one.name ? { ...one, twinMs: ms } : [])),
    );
    expect.soft(new Set(both.map(({ name }) => name)).size).toBeGreaterThanOrEqual(14);
    expect(both.filter(({ ms, twinMs }) => Math.abs(ms - twinMs) > LOOP_WAIT_MS)).toEqual([]);
  },
);
