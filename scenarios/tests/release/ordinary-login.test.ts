import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from 'pg';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { TestCluster } from '../../../src/commands/library/cluster.js';
import { REPORTS, startCli } from '../support/cli.js';

const OUT = join(REPORTS, 'ordinary-login');
const STACK = join(OUT, 'stack.yaml');
let up: Pick<TestCluster, 'connectionString' | 'routes'>;

beforeAll(async () => {
  mkdirSync(OUT, { recursive: true });
  writeFileSync(STACK, 'nodes: 2\ndcsNodes: 1\npgbouncerPlace: before-haproxy\n');
  const { stdout, stderr, exitCode } = await startCli(['up', '--stack', STACK, '--json']);
  if (exitCode !== 0) throw new Error(stderr);
  up = JSON.parse(stdout) as typeof up;
}, 600_000);

afterAll(() => startCli(['down']), 120_000);

it.each([
  ['pgbouncer', () => up.connectionString],
  ['haproxy', () => up.routes['haproxy']?.connectionString],
])('an application logs in through %s with default SCRAM, and creates a database', async (name, findUrl) => {
  const client = new Client({ connectionString: findUrl(), options: '-c extra_float_digits=2' });
  onTestFinished(() => client.end());
  let challenge = '';
  client.connection.on('authenticationSASLContinue', ({ data }: { data: string }) => (challenge = data));
  await client.connect();
  expect(challenge).toMatch(/,i=4096$/);
  await client.query(`CREATE DATABASE test_${name}`);
});

it('run --json names its report', async () => {
  const { stdout } = await startCli(['run', 'switchover', '--attach', '--stack', STACK, '--out', OUT, '--json']);
  const { report, directory, ...result } = JSON.parse(stdout) as { report: string; directory: string };
  expect(readFileSync(report, 'utf8')).toContain('switchover');
  expect(JSON.parse(readFileSync(join(directory, 'run.json'), 'utf8'))).toEqual(result);
});
