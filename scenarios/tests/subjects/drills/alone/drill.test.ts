import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AuditResult } from '../../../../../src/audit/result.js';
import { REPORTS, said, startCli } from '../../../support/cli.js';
import { leaderOf, sshOptions, startDrill, troubleOf, withLab } from '../../../support/lab.js';

const statesOf = ({ drills }: AuditResult) => Object.fromEntries(drills.map(({ name, state }) => [name, state]));

it('names the unit that leaves Patroni down, also after Ctrl-C and --resume', async () => {
  await withLab({ name: 'no-restart', unit: 'patroni@' }, async (lab) => {
    const leader = await leaderOf(lab);
    const first = startDrill(lab, ['drill', '--drills', 'switchover,patroni-kill', '--json']);
    await said(first, /^\[1\/2]/m);
    first.kill('SIGINT');
    const interrupted = await first;
    expect(interrupted.exitCode, interrupted.stderr).toBe(130);
    const before = JSON.parse(interrupted.stdout) as AuditResult;
    expect(statesOf(before)).toEqual({ switchover: 'passed', 'patroni-kill': 'not-run' });

    const directory = join(REPORTS, lab.name, 'drill', 'latest');
    const resume = ['drill', '--resume', directory, ...sshOptions(lab), '--allow-faults', lab.cluster, '--json'];
    const { stdout, stderr, exitCode } = await startCli(resume);
    expect(exitCode, stderr).toBe(1);
    const result = JSON.parse(stdout) as AuditResult;
    expect(statesOf(result)).toEqual({ switchover: 'passed', 'patroni-kill': 'harm' });
    expect(result.findings[0]?.cause).toMatchObject({
      rule: 'unit-no-restart',
      at: expect.stringMatching(/patroni@\.service:\d+$/) as string,
    });
    expect([await leaderOf(lab), await troubleOf(lab)]).toEqual([leader, []]);
  });
});
