import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { execute } from '../../../../src/infra/docker/exec.js';
import { parseRunLabel, RUN_LABEL } from '../../../../src/infra/docker/labels.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import type { ScenarioInput } from '../../../../src/scenario/file/schema.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { startedUntil } from '../../support/interrupt.js';
import { tellRun } from '../../../../src/verdict/judge/testing/tell-run.js';

function scenarioFile(name: string, parts: Partial<ScenarioInput>): string {
  const file = join(mkdtempSync(join(tmpdir(), 'patroni-chaos-test-')), `${name}.yaml`);
  const usual = { load: { writesPerSecond: 10, readsPerSecond: 5 }, expect: { leader: 'any', writeOutage: 'any' } };
  writeFileSync(file, stringify({ name, title: name, ...usual, ...parts }));
  return file;
}

const SLEEPERS = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
/** The brackets keep grep from counting itself. */
const SLEEPS = 'grep -lszx "60[1]" /proc/[0-9]*/cmdline | wc -l';
const HAS_TAG = 'grep -c noloadbalance /etc/patroni/patroni.yml';

it('each kind of step has its effect and its undo, and only the missed outcomes fail the run', async () => {
  const steps: ScenarioInput['steps'] = [
    { exec: ['hostname'], expect: { output: 'patroni2' } },
    { exec: ['echo', '$HOME; "é"'], target: 'all-dcs', expect: { output: '$HOME; "é"' } },
    { sql: "SELECT current_user, '$1 `é`' -- no semicolon", user: 'app', expect: { output: 'app|$1 `é`' } },
    { sql: 'SHOW work_mem', target: 'patroni3', expect: { output: '7MB' } },
    { sql: 'CREATE TABLE t ()', target: 'patroni1', expect: { sqlstate: '25006' } },
    { sql: 'CREATE TABLE t (); VACUUM t', undo: 'DROP TABLE t' },
    { sql: 'BEGIN; LOCK t', background: true, id: 'lock' },
    { sql: "SET lock_timeout = '100ms'; TABLE t", expect: { sqlstate: '55P03' } },
    { heal: 'lock' },
    { sql: 'TABLE t' },
    { sql: 'SELECT pg_sleep(600)', timeout: '3s', expect: 'timeout' },
    { sql: SLEEPERS, expect: { output: 0 } },
    { sql: "SELECT 'open", background: true, expect: { sqlstate: '42601' } },
    { exec: 'sleep 601', background: true },
    { exec: SLEEPS, expect: { output: 1 } },
    { configure: { ttl: 25, postgresql: { parameters: { work_mem: '9MB' } } } },
    { sql: 'SHOW work_mem', expect: { output: '9MB' } },
    { configure: { tags: { noloadbalance: true } }, target: 'patroni1' },
    { waitForLog: 'postgres_ro/patroni1 is DOWN' },
    { fault: 'restart', target: 'patroni1', hold: 'until-recovered' },
    { exec: HAS_TAG, target: 'patroni1' },
    { surge: { sessions: 7, queriesPerSecond: 10 } },
    { sql: "SELECT count(*) FROM pg_stat_activity WHERE application_name LIKE '%surge'", expect: { output: 7 } },
    { sql: 'BEGIN', background: true, expect: 'error' },
    { fault: 'operation', operation: 'switchover', target: 'leader', candidate: 'patroni3', hold: 'until-failover' },
    { wait: 'until-recovered' },
    { heal: 'all' },
    { sql: 'TABLE t', expect: { sqlstate: '42P01' } },
    { sql: 'SHOW work_mem', target: 'patroni2', expect: { output: '4MB' } },
    { exec: HAS_TAG, target: 'patroni1', expect: { exitCode: 1, output: 0 } },
    { exec: SLEEPS, target: 'patroni2', expect: { output: 0 } },
    { exec: 'echo "<b>no</b>" >&2; exit 3' },
    { exec: 'true', undo: 'false' },
    { waitForLog: 'postgres_ro/patroni1 is DOWN', timeout: '1s' },
    { configure: { postgresql: { parameters: { work_mem: 'much' } } }, timeout: '5s', keep: true },
  ];
  const stack = { firstLeader: 'patroni2', local: { patroni3: { parameters: { work_mem: '7MB' } } } };
  const { exitCode, stderr } = await startCli(['run', scenarioFile('all-steps', { stack, steps }), '--out', REPORTS]);
  expect(exitCode, stderr).toBe(1);
  const directory = join(REPORTS, 'all-steps', 'latest');
  const result = JSON.parse(readFileSync(join(directory, 'run.json'), 'utf8')) as RunResult;
  expect(result.steps?.filter(({ missed }) => missed !== null)).toMatchObject([
    { outcome: 'not in force: patroni3: its own /etc/patroni/patroni.yml overrides work_mem (7MB)' },
    { missed: 'ok', outcome: 'exit code 3: <b>no</b>' },
    { missed: 'an undo that succeeds' },
    { missed: 'such a line within 1s' },
    { missed: 'the change in force' },
  ]);
  expect(result.leader).toMatchObject({ before: 'patroni2', after: 'patroni3' });
  expect(result.settings['ttl']).toMatch(/^25/);
  expect(result.checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name)).toEqual(['steps']);
  expect((await startCli(['replay', directory])).exitCode).toBe(1);
});

it('`heal` after kill -9 ends the commands, and runs each undo once', async () => {
  const steps: ScenarioInput['steps'] = [
    { exec: 'true', target: 'patroni1', undo: 'echo undone >> /tmp/undos' },
    { exec: 'true', undo: 'exit 4' },
    { sql: 'CREATE TABLE t ()', undo: 'DROP TABLE t' },
    { configure: { ttl: 25 } },
    { sql: 'BEGIN; LOCK t; SELECT pg_sleep(600)', background: true },
    { exec: 'sleep 601', target: 'patroni1', background: true },
    { waitForLog: 'never logged' },
  ];
  onTestFinished(async () => {
    await startCli(['down']);
  });
  const { child } = await startedUntil(/never logged/, [scenarioFile('killed-steps', { steps }), '--keep']);
  child.kill('SIGKILL');
  await child;
  const first = await startCli(['heal']);
  expect([first.exitCode, first.stdout]).toEqual([3, expect.stringContaining('exit code 4')]);
  expect((await startCli(['heal'])).exitCode).toBe(0);
  const { docker } = await connectEngine();
  const nodes = await docker.listContainers({ filters: { label: ['com.docker.compose.service=patroni1'] } });
  const id = nodes.find(({ Labels }) => parseRunLabel(Labels[RUN_LABEL] ?? '')?.pid === child.pid)?.Id ?? '';
  const look = `cat /tmp/undos; ${SLEEPS}; psql -Atc "SELECT to_regclass('t') IS NULL" app
    patronictl -c /etc/patroni/patroni.yml show-config | grep ^ttl`;
  expect(await execute(docker, id, ['sh', '-c', look], { user: 'postgres' })).toBe('undone\n0\nt\nttl: 20\n');
});

async function ran(name: string, parts: Partial<ScenarioInput>): Promise<RunResult> {
  await startCli(['run', scenarioFile(name, parts), '--out', REPORTS, '--setup']);
  return JSON.parse(readFileSync(join(REPORTS, name, 'latest', 'run.json'), 'utf8')) as RunResult;
}

const HBA = ['host all marker all reject', 'local all,replication all trust', 'host all,replication all all md5'];
const REJECTS = "SELECT count(*) FROM pg_hba_file_rules WHERE auth_method = 'reject'";

it('configure replaces the defaults of a stack, and names what overrides it', async () => {
  const everywhere = ['leader', 'all-replicas'];
  const { steps = [] } = await ran('configure', {
    steps: [
      { configure: { postgresql: { pg_hba: HBA, parameters: { log_connections: true, shared_buffers: '200MB' } } } },
      { sql: REJECTS, target: everywhere, expect: { output: 1 } },
      { heal: 'all' },
      { sql: REJECTS, target: everywhere, expect: { output: 0 } },
      { sql: "ALTER SYSTEM SET work_mem = '5MB'" },
      { configure: { postgresql: { parameters: { work_mem: '6MB' } } } },
      { configure: { postgresql: { pg_hba: ['host all all all nonsense'] } } },
    ],
  });
  expect(steps.filter(({ name }) => name === 'sql').map(({ missed }) => missed)).toEqual(Array(7).fill(null));
  expect(steps.filter(({ name }) => name === 'configure').map(({ outcome }) => outcome)).toEqual([
    'pending restart for shared_buffers',
    expect.stringContaining('ALTER SYSTEM overrides work_mem (5MB)'),
    expect.stringContaining('PostgreSQL keeps its old pg_hba'),
  ]);
});

it.each<[string, NonNullable<ScenarioInput['stack']>]>([
  ['tls', { tls: true }],
  ['twin', { layout: {} }],
  ['consul', { topology: 'consul' }],
  ['zookeeper', { topology: 'zookeeper-single' }],
])('a switchover by the patronictl of any user is judged as a failover: %s', async (name, stack) => {
  const result = await ran(`patronictl-${name}`, {
    stack,
    steps: [
      { exec: 'test -f "$PGDATA/PG_VERSION"', target: ['leader', 'any-replica'] },
      { exec: 'patronictl switchover --force', user: 'nobody', hold: 'until-failover' },
    ],
    expect: { leader: 'changes', writeOutage: 'promised', rejoin: { within: '60s' } },
  });
  expect(result.timings.milestones.T0?.source).toBe('step:exec');
  expect(result.verdict, tellRun(result)).toBe('pass');
});

it('a limit of bandwidth takes effect although the load is too light to reach it', async () => {
  const steps: ScenarioInput['steps'] = [
    { fault: 'bandwidth', target: 'leader', rate: '4MB/s', hold: '3s' },
    { heal: 'all' },
  ];
  const file = scenarioFile('wide-bandwidth', { steps });
  const { stdout, stderr, exitCode } = await startCli(['run', file, '--out', REPORTS, '--json']);
  expect(exitCode, stderr).toBe(0);
  expect((JSON.parse(stdout) as RunResult).faults).toMatchObject([
    { proof: expect.stringContaining('the traffic stays below the rate') as string },
  ]);
});
