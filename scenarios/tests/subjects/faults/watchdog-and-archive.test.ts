import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../support/cli.js';

const USERS_COMMAND = 'echo the command of the user ran';
const PATRONI = {
  bootstrap: { dcs: { ttl: 20, loop_wait: 1, retry_timeout: 5, postgresql: { use_pg_rewind: true } } },
  postgresql: {
    parameters: { archive_mode: 'on', archive_command: USERS_COMMAND },
    recovery_conf: { restore_command: USERS_COMMAND, recovery_min_apply_delay: '1ms' },
    create_replica_methods: ['wal_g'],
    wal_g: { command: USERS_COMMAND },
  },
  watchdog: { mode: 'required', safety_margin: -1 },
};
const SCENARIO = {
  name: 'dead-patroni-damaged-archive',
  title: 'Patroni dies, and the archive loses the history of the new timeline',
  load: { writesPerSecond: 20, readsPerSecond: 10 },
  steps: [
    { sql: 'SELECT pg_switch_wal()' },
    { fault: 'process', target: 'leader', process: 'patroni', signal: 'keep-down', hold: 'until-failover' },
    { heal: 'all' },
    { wait: 'until-recovered' },
    { sql: 'SHOW restore_command', target: 'all-replicas', expect: { contains: 'archive-get' } },
    { exec: 'rm /srv/archive/repository/archive/chaos/*/00000002.history' },
  ],
  expect: { leader: 'changes', writeOutage: 'any', lostWrites: { async: 'bounded' }, watchdogResets: 1, rejoin: {} },
};

it("a twin's watchdog fences an orphaned primary, and its restore finds a damaged archive", async () => {
  const directory = join(REPORTS, 'watchdog-and-archive');
  mkdirSync(directory, { recursive: true });
  const file = (name: string): string => join(directory, name);
  writeFileSync(file('patroni.yml'), stringify(PATRONI));
  writeFileSync(file('scenario.yaml'), stringify(SCENARIO));
  const imported = await startCli(['import', '--patroni', file('patroni.yml'), '-o', file('stack.yaml'), '--force']);
  expect(imported.exitCode, imported.stderr).toBe(0);

  const options = ['--stack', file('stack.yaml'), '--profile', 'fast', '--out', directory];
  const { exitCode, stdout, stderr } = await startCli(['run', file('scenario.yaml'), ...options]);
  expect(exitCode, stdout + stderr).toBe(1);
  const read = (name: string): string => readFileSync(join(directory, SCENARIO.name, 'latest', name), 'utf8');
  const result = JSON.parse(read('run.json')) as RunResult;
  expect(result.checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name)).toEqual(['archive']);
  expect(result.cause).toMatch(/restored archive misses \d+ rows/);
  expect(result.rejoin.ms).toBeGreaterThan(0);
  const logs = [1, 2, 3].map((node) => read(`logs/node${node}.log`)).join('');
  expect(logs).toContain('reset the node after 10 s');
  expect(logs.match(/replica has been created using pgbackrest/g)).toHaveLength(2);
  expect(logs).not.toContain('the command of the user');
});
