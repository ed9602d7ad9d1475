import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { REPORTS, startCli, suitesIn } from '../../support/cli.js';
import { withReducedLoad } from '../../support/reduced-load.js';

const OUT = join(REPORTS, 'workers');

it('`run` of several scenarios ends with 1 where one fails, and lists all in its JUnit file', async () => {
  const junit = join(OUT, 'several.xml');
  const names = ['planted/proxy-accepts-replicas', 'switchover'].map(withReducedLoad);
  const { exitCode, stdout, stderr } = await startCli(['run', ...names, '--out', OUT, '--junit', junit]);
  expect(exitCode, stdout + stderr).toBe(1);
  expect(suitesIn(junit)).toEqual(['proxy-accepts-replicas', 'switchover']);
});

it('`run --workers` takes the first error of the harness for the result, as `run` does', async () => {
  const file = join(tmpdir(), 'etcd-refuses.yaml');
  // etcd refuses an election timeout above 50 s and exits.
  const stack = { settings: { etcdElectionMs: 60_000 } };
  const expected = { leader: 'stays', writeOutage: 'none' };
  writeFileSync(file, JSON.stringify({ name: 'etcd-refuses', title: 'etcd cannot start', stack, expect: expected }));
  const args = ['run', file, '--workers', '2', '--out', OUT, '--json'];
  const { exitCode, stdout, stderr } = await startCli(args, { PATRONI_CHAOS_TIMEOUT_FACTOR: '0.5' });
  expect(exitCode, stderr).toBe(3);
  expect(JSON.parse(stdout), stderr).toMatchObject({ verdict: 'error' });
  expect(stderr).not.toMatch(/run again|repeated/i);
});
