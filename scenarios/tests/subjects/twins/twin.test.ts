import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { execute } from '../../../../src/infra/docker/exec.js';
import { parseRunLabel, RUN_LABEL } from '../../../../src/infra/docker/labels.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, said, startCli } from '../../support/cli.js';
import { withReducedLoad } from '../../support/reduced-load.js';

/** Without use_pg_rewind. A diverged old leader copies the new one, so that the run need not wait for it in vain. */
const DYNAMIC = {
  ttl: 20,
  loop_wait: 1,
  retry_timeout: 5,
  postgresql: { remove_data_directory_on_diverged_timelines: true, parameters: { wal_retrieve_retry_interval: '1s' } },
};
const FILES = [
  { name: 'a', etcd3: { hosts: 'etcd.example:2379' }, bootstrap: { dcs: DYNAMIC } },
  { name: 'b', postgresql: { parameters: { wal_retrieve_retry_interval: '2s' } } },
  { name: 'c', tags: { nofailover: true }, postgresql: { recovery_conf: { recovery_min_apply_delay: '1h' } } },
];
const GET_CONFIG = "import urllib.request as r; print(r.urlopen('http://127.0.0.1:8008/config').read().decode())";

it('the twin of a cluster without use_pg_rewind runs its settings, and fails over without pg_rewind', async () => {
  const directory = join(REPORTS, 'twin');
  mkdirSync(directory, { recursive: true });
  const stack = join(directory, 'stack.yaml');
  for (const file of FILES) writeFileSync(join(directory, `${file.name}.yml`), stringify(file));
  const sources = FILES.flatMap(({ name }) => ['--patroni', join(directory, `${name}.yml`)]);
  const imported = await startCli(['import', ...sources, '-o', stack, '--force']);
  expect(imported.exitCode, imported.stderr).toBe(0);

  const options = ['--stack', stack, '--profile', 'fast', '--out', directory];
  const run = startCli(['run', withReducedLoad('leader-kill'), ...options]);
  await said(run, /kill leader .* effective/);
  const seen = await askDelayedNode(run.pid).catch((error: unknown) => error);
  const { stdout, stderr, exitCode } = await run;
  expect(exitCode, stdout + stderr).toBe(0);
  expect(seen).toMatchObject({ config: DYNAMIC, delay: '1h' });
  expect(seen).toMatchObject({
    config: { check_timeline: false, postgresql: { use_pg_rewind: false, parameters: { max_connections: 100 } } },
  });
  const result = JSON.parse(readFileSync(join(directory, 'leader-kill', 'latest', 'run.json'), 'utf8')) as RunResult;
  expect(['basebackup', 'restart']).toContain(result.rejoin.means);
  expect(stdout).not.toContain('by pg_rewind');
});

/** That node never leads, so it answers while the leader is dead. */
async function askDelayedNode(pid: number | undefined): Promise<{ config: unknown; delay: string }> {
  const { docker } = await connectEngine();
  const all = await docker.listContainers({ filters: { label: ['com.docker.compose.service=patroni3'] } });
  const node = all.find(({ Labels }) => parseRunLabel(Labels[RUN_LABEL] ?? '')?.pid === pid);
  if (!node) throw new Error('the run has no patroni3');
  const ask = (...command: string[]): Promise<string> => execute(docker, node.Id, command, { user: 'postgres' });
  return {
    config: JSON.parse(await ask('python3', '-c', GET_CONFIG)),
    delay: (await ask('psql', '-XAtc', 'SHOW recovery_min_apply_delay')).trim(),
  };
}
