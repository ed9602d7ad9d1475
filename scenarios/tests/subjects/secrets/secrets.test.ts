import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { AuditResult } from '../../../../src/audit/result.js';
import type { Lab } from '../../../../src/targets/lab/lab.js';
import { REPORTS, said, startCli } from '../../support/cli.js';
import { leaderOf, onHost, patronictl, sshOptions, startDrill, withLab } from '../../support/lab.js';
import { findSecrets, plantSecrets, readFiles, readPasswords, runSql } from '../../support/plant-secrets.js';
import { withReducedLoad } from '../../support/reduced-load.js';

const NAME = 'secrets';
const OUT = join(REPORTS, NAME);
/** The archive of the lab fails on purpose. */
const CONSENT = ['staging', 'archive:db1', 'archive:db2', 'archive:db3'].join();

/** What an application and an administrator do meanwhile. All but the first fail, and are logged. */
const STATEMENTS = [
  'SELECT pg_switch_wal()',
  "COPY (SELECT 1) TO PROGRAM 'false -u bob:canaryCopy7'",
  "ALTER ROLE nobody\nPASSWORD\n'canaryStatement7'",
  'SELECT * FROM "gnp.\u202eexe"',
];

/** Keeps what a command has printed beside the files that it has written. */
async function keepOutput(name: string, command: ReturnType<typeof startCli>): Promise<Awaited<typeof command>> {
  const result = await command;
  writeFileSync(join(OUT, `${name}.txt`), `${result.stdout}\n${result.stderr}\n`);
  return result;
}

async function startWatch(lab: Lab): Promise<() => Promise<unknown>> {
  const addresses = lab.hosts.map(({ address }) => address);
  const options = [
    '--patroni',
    `http://${addresses[0]}:8008/?sig=canaryUrl7`,
    '--dcs',
    `etcd://${addresses.join(':2379,')}:2379`,
  ];
  const watch = startCli(['watch', ...options, '--user', 'postgres', '--rate', '2', '--out', OUT], {
    PGPASSFILE: lab.passwordFile,
  });
  onTestFinished(() => void watch.kill('SIGKILL'));
  let printed = '';
  watch.stdout.on('data', (text: Buffer) => (printed += text.toString()));
  await expect.poll(() => printed, { timeout: 60_000 }).toContain('died now');
  return () => {
    watch.kill('SIGINT');
    return keepOutput('watch', watch);
  };
}

async function runScenario(lab: Lab): Promise<void> {
  const run = startDrill(lab, ['run', withReducedLoad('leader-stop'), '--verbose'], CONSENT);
  await said(run, /steady/);
  const ask = ({ name }: { name: string }) => STATEMENTS.map((statement) => runSql(lab, name, statement));
  await Promise.allSettled(lab.hosts.flatMap(ask));
  const { stdout, stderr } = await keepOutput('run', run);
  expect(stderr, stdout).toContain('final-read');
}

it('no output of import, run, watch or drill has a secret of the cluster, and the cluster keeps them all', () =>
  withLab({ name: NAME }, async (lab) => {
    rmSync(OUT, { recursive: true, force: true });
    mkdirSync(OUT, { recursive: true });
    await plantSecrets(lab);
    const [settings, passwords, leader] = await Promise.all([
      patronictl(lab, 'show-config'),
      readPasswords(lab),
      leaderOf(lab),
    ]);

    await keepOutput('import', startCli(['import', ...sshOptions(lab), '--output', join(OUT, 'stack.yaml')]));
    const stopWatch = await startWatch(lab);
    await runScenario(lab);
    await stopWatch();
    expect.soft(await leaderOf(lab)).not.toBe(leader);
    await Promise.all(lab.hosts.map(({ name }) => onHost(lab, name, 'sudo -n -u postgres touch /tmp/has-fenced')));
    await keepOutput('plan', startDrill(lab, ['drill', '--dry-run'], CONSENT));
    const drill = await keepOutput('drill', startDrill(lab, ['drill', '--drills', 'leader-stop', '--json'], CONSENT));

    const files = readFiles(OUT);
    expect.soft(findSecrets(files, passwords)).toEqual([]);
    expect.soft(await patronictl(lab, 'show-config')).toBe(settings);
    expect.soft(files['stack.yaml']).toContain('can hold secrets');

    // The search means something only if the commands have failed, and each output is there.
    const readAll = (pattern: RegExp): string =>
      Object.entries(files)
        .flatMap(([path, text]) => (pattern.test(path) ? text : []))
        .join('\n');
    expect((JSON.parse(drill.stdout) as AuditResult).drills).toMatchObject([{ runs: [{}] }]);
    for (const command of ['leader-stop', 'watch', 'drill'])
      expect(readAll(new RegExp(`^${command}/.*history.ndjson$`)), command).toContain('restore_command');
    for (const { name } of lab.hosts) {
      const log = readAll(new RegExp(`^leader-stop/.*/logs/${name}.log$`));
      expect.soft(log, name).toContain('archive command failed with exit code 1');
      expect.soft(log, name).toMatch(/The failed archive command was: .*\/usr\/local\/bin\/careless \[hidden\]/);
      expect.soft(log, name).toMatch(/cannot log in with \[hidden\].*: Permission denied/);
      expect.soft(log, name).toMatch(/gnp\.\\u202eexe/);
    }
    const logs = readAll(/^leader-stop\/.*\/logs\//);
    expect.soft(logs).toContain('pre_promote script `/usr/local/bin/fence [hidden]` exited with 1');
    expect.soft(logs).toContain('promoted self to leader');
  }));
