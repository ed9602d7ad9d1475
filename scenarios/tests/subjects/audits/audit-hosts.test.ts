import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AuditResult } from '../../../../src/audit/result.js';
import type { Lab } from '../../../../src/targets/lab/lab.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { drill, onHost, patronictl, sshOptions, withLab } from '../../support/lab.js';
import { pasteRunbook } from '../../support/paste.js';

const OUT = join(REPORTS, 'audit', 'hosts');
const LATEST = join(OUT, 'audit', 'latest');

async function audit({ sshConfig }: Lab, ...more: string[]) {
  const hosts = ['--ssh', 'db1,db2,db3', '--ssh-config', sshConfig, ...more];
  const { stdout, stderr, exitCode } = await startCli(['audit', ...hosts, '--static', '--out', OUT, '--json']);
  expect(stdout, stderr).not.toBe('');
  return { exitCode, ...(JSON.parse(stdout) as AuditResult) };
}

it("warns of the two primaries of Debian's patroni@.service, until the runbook has been followed", async () => {
  await withLab({ name: 'audit', unit: 'patroni@' }, async (lab) => {
    const before = await audit(lab);
    expect(before.exitCode).toBe(1);
    expect(before.warnings.find(({ rule }) => rule === 'unit-no-restart')).toMatchObject({
      text: expect.stringContaining('two primaries') as string,
      at: expect.stringMatching(/^db1:\/.*\/patroni@\.service:\d+$/) as string,
    });

    const passwords = await onHost(
      lab,
      'db1',
      String.raw`sudo -n sh -c 'sed -n "s/^ *password: *//p" /etc/patroni/*.yml'`,
    );
    const stored = readdirSync(LATEST).map((name) => readFileSync(join(LATEST, name), 'utf8'));
    for (const password of passwords.split('\n')) expect(stored.join()).not.toContain(password.replaceAll(/['"]/g, ''));

    const staleWrites = async () =>
      (await drill(lab, 'patroni-kill')).checks.find(({ name }) => name === 'stale-writes');
    expect(await staleWrites()).toMatchObject({ verdict: 'fail' });

    const { output, stoppedAt } = await pasteRunbook(LATEST, 'forth');
    expect(stoppedAt, output).toBeUndefined();
    expect(await staleWrites()).toMatchObject({ verdict: 'pass' });
    const after = await audit(lab);
    const manual = before.runbook?.fixes.filter(({ leftOut }) => leftOut !== undefined).map(({ rule }) => rule);
    expect(manual).not.toContain('unit-no-restart');
    expect(new Set(after.warnings.filter(({ fix }) => fix).map(({ rule }) => rule))).toEqual(new Set(manual));
    expect((await audit(lab, '--accept', 'no-watchdog=the lab has none')).exitCode).toBe(0);
  });
});

it('drills the twin of the hosts, and not the hosts', async () => {
  await withLab({ name: 'twin' }, async (lab) => {
    const { stdout, stderr } = await startCli([
      'audit',
      ...sshOptions(lab),
      '--drills',
      'switchover',
      '--out',
      OUT,
      '--json',
    ]);
    expect((JSON.parse(stdout) as AuditResult).drills[0]?.state, stderr).toBe('passed');
    // The timeline of every member.
    expect((await patronictl(lab, 'list -f tsv')).match(/\t(running|streaming)\t1\b/g)).toHaveLength(3);
  });
});
