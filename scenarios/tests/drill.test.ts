import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AuditResult } from '../../src/audit/result.js';
import type { ShownPlan } from '../../src/audit/game-day/plan-page.js';
import type { Lab } from '../../src/targets/lab/lab.js';
import { REPORTS, said, startCli } from './support/cli.js';
import { patronictl, sshOptions, startDrill, troubleOf, withLab } from './support/lab.js';

const statesOf = ({ drills }: AuditResult) => Object.fromEntries(drills.map(({ name, state }) => [name, state]));

async function leaderOf(lab: Lab) {
  return /\t(db\d)\t\S+\tLeader\t/.exec(await patronictl(lab, 'list -f tsv'))?.[1];
}

it('plans and runs a whole drill through the virtual IP of a production cluster', { timeout: 1_500_000 }, async () => {
  await withLab({ name: 'game-day', shape: 'production' }, async (lab) => {
    const leader = await leaderOf(lab);
    const options = [...sshOptions(lab), '--via', lab.via ?? '', '--rto', '90s', '--out', join(REPORTS, lab.name)];
    const drill = (...more: string[]) =>
      startCli(['drill', ...options, '--json', ...more], { PGPASSFILE: lab.passwordFile });

    const planned = await drill();
    expect(planned.exitCode, planned.stderr).toBe(0);
    const plan = JSON.parse(planned.stdout) as ShownPlan;
    // The timeline of every member.
    expect((await patronictl(lab, 'list -f tsv')).match(/\t(running|streaming)\t1\b/g)).toHaveLength(3);

    const { stdout, stderr, exitCode } = await drill('--allow-faults', lab.cluster);
    const result = JSON.parse(stdout) as AuditResult;
    // Without a watchdog, nothing ends the PostgreSQL of a Patroni that hangs.
    const expected = plan.drills.map(({ name }) => [name, name === 'patroni-frozen' ? 'harm' : 'passed']);
    expect(Object.entries(statesOf(result)), stderr).toEqual(expected);
    expect(result.objectives.filter(({ state }) => state !== 'met')).toMatchObject([
      { name: 'one-primary', state: 'missed' },
    ]);
    expect([exitCode, await leaderOf(lab), await troubleOf(lab)]).toEqual([1, leader, []]);
  });
});

it('names the unit that leaves Patroni down, also after Ctrl-C and --resume', async () => {
  await withLab({ name: 'no-restart', unit: 'patroni@' }, async (lab) => {
    const leader = await leaderOf(lab);
    const first = startDrill(lab, ['drill', '--drills', 'switchover,patroni-killed', '--json']);
    await said(first, /^\[1\/2]/m);
    first.kill('SIGINT');
    const interrupted = await first;
    expect(interrupted.exitCode, interrupted.stderr).toBe(130);
    const before = JSON.parse(interrupted.stdout) as AuditResult;
    expect(statesOf(before)).toEqual({ switchover: 'passed', 'patroni-killed': 'not-run' });

    const directory = join(REPORTS, lab.name, 'drill', 'latest');
    const resume = ['drill', '--resume', directory, ...sshOptions(lab), '--allow-faults', lab.cluster, '--json'];
    const { stdout, stderr, exitCode } = await startCli(resume);
    expect(exitCode, stderr).toBe(1);
    const result = JSON.parse(stdout) as AuditResult;
    expect(statesOf(result)).toEqual({ switchover: 'passed', 'patroni-killed': 'harm' });
    expect(result.findings[0]?.cause).toMatchObject({
      rule: 'unit-no-restart',
      at: expect.stringMatching(/patroni@\.service:\d+$/) as string,
    });
    expect([await leaderOf(lab), await troubleOf(lab)]).toEqual([leader, []]);
  });
});
