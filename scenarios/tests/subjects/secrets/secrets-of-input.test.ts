import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import getPort from 'get-port';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { packageRoot } from '../../../../src/core/paths.js';
import { REPORTS, said, startCli } from '../../support/cli.js';
import { describeService, findSecrets, readFiles } from '../../support/plant-secrets.js';

const SET = ['--set', 'postgresql.parameters.app.signer=canarySet7'];
/** The last step fails unless the cluster has got the real value of `--set`. */
const SCENARIO = {
  name: 'planted',
  stack: { dcsNodes: 1, postgresql: { archive_mode: 'on', archive_command: 'STORE=canaryArchive7 ls canaryWord7' } },
  load: { writesPerSecond: 10, readsPerSecond: 5 },
  steps: [
    { sql: "CREATE ROLE billing PASSWORD 'canaryRole7'; SELECT pg_switch_wal()" },
    { exec: 'API_TOKEN=canaryexec printenv API_TOKEN' },
    { sql: "SELECT length(current_setting('app.signer'))", expect: { output: '10' } },
  ],
  expect: { leader: 'stays', writeOutage: 'any' },
};

/** A command that runs in a new folder, and leaves what it has printed beside its reports. */
function prepare(name: string) {
  const folder = join(REPORTS, 'secrets-of-input', name);
  const out = join(folder, 'reports');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  writeFileSync(join(folder, 'planted.yaml'), stringify(SCENARIO));
  const start = (args: string[], state = 'state') => {
    const command = startCli(args, state === 'state' ? {} : { PATRONI_CHAOS_STATE: join(folder, state) }, folder);
    void command.then(({ stdout, stderr }) => writeFileSync(join(out, `${command.pid}.txt`), `${stdout}\n${stderr}`));
    return command;
  };
  return { folder, out, start };
}

it('a run with a service keeps no secret, is judged alike without them, and its copy is refused elsewhere', async () => {
  const { out, start } = prepare('run');
  const service = describeService(await getPort());
  const run = await start(['run', 'planted.yaml', ...SET, ...service, '--junit', 'reports/junit.xml', '--json']);
  expect(run.exitCode, run.stderr).toBe(0);
  const replay = await start(['replay', 'reports/planted/latest', '--json'], 'no-state');
  expect(JSON.parse(run.stdout)).toMatchObject(JSON.parse(replay.stdout) as object);
  const again = await start(['run', 'reports/planted/latest/scenario.yaml', '--allow-commands'], 'no-state');
  expect([again.exitCode, again.stderr]).toEqual([64, expect.stringContaining('planted.yaml')]);

  const files = readFiles(out);
  expect(findSecrets(files, [])).toEqual([]);
  const all = Object.values(files).join('\n');
  for (const sign of ['redis://default:[hidden]@', "ls: cannot access '[hidden]", 'column "missing" does not exist'])
    expect.soft(all.includes(sign), sign).toBe(true);
});

it('a campaign keeps no secret, and is resumed with them', async () => {
  const { out, start } = prepare('campaign');
  const begun = start(['campaign', 'planted.yaml', ...SET, '--runs', '1', '--json']);
  await said(begun, /bring-up|[Rr]unning|round/);
  begun.kill('SIGINT');
  await begun;
  const resume = ['campaign', '--resume', 'reports/planted/campaigns/latest', '--json'];
  expect((await start(resume, 'no-state')).stderr).toContain('stack.postgresql.app.signer');
  const { stdout, stderr } = await start(resume);
  expect(JSON.parse(stdout), stderr).toMatchObject({ counts: { pass: 1 } });
  expect(findSecrets(readFiles(out), [])).toEqual([]);
});

it('an audit keeps no secret, and is resumed with them', async () => {
  const { folder, out, start } = prepare('audit');
  const files = join(folder, 'files');
  cpSync(join(packageRoot(), 'compose', 'examples', 'audit'), files, { recursive: true });
  const variables = ['db_password=canaryvariable', 'other=canaryOther7'].flatMap((one) => ['--extra-vars', one]);
  await start(['audit', files, ...variables, '--drills', 'switchover', '--static']);
  const resume = ['audit', '--resume', 'reports/audit/latest', '--json'];
  expect((await start(resume, 'no-state')).stderr).toContain('extraVars.db_password');
  const { stdout, stderr } = await start(resume);
  expect(JSON.parse(stdout), stderr).toMatchObject({ drills: [{ name: 'switchover' }] });
  const stored = readFiles(out);
  expect(findSecrets(stored, [])).toEqual([]);
  expect(Object.keys(stored)).toContainEqual(expect.stringMatching(/runs\/switchover\/history\.ndjson$/));
});
