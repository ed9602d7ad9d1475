import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { packageRoot } from '../../../../src/core/paths.js';
import { contentHash, imageName, tagOf } from '../../../../src/infra/images/build-context.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../support/cli.js';

const DIRECTORY = join(REPORTS, 'clients');
const MANUAL = readFileSync(join(packageRoot(), 'docs/reference/drivers.md'), 'utf8');
const SCRIPT = /```sh\n(echo '\{"type":"hello".*?)```/s.exec(MANUAL)?.[1] ?? '';
/** It has psql. */
const image = imageName('patroni', tagOf(contentHash()));

async function run(name: string, clients: unknown[], stack = {}) {
  const file = join(DIRECTORY, `${name}.yaml`);
  const load = { writesPerSecond: 20, readsPerSecond: 10 };
  const steps = [{ fault: 'operation', target: 'leader', operation: 'switchover', hold: 'until-failover' }];
  mkdirSync(DIRECTORY, { recursive: true });
  writeFileSync(
    file,
    stringify({ name, title: name, stack, load, clients, steps, expect: { leader: 'any', writeOutage: 'any' } }),
  );
  const { exitCode, stdout, stderr } = await startCli(['run', file, '--out', DIRECTORY]);
  const read = (path: string) => readFileSync(join(DIRECTORY, name, 'latest', path), 'utf8');
  return { exitCode, output: stdout + stderr, read };
}

it("measures the manual's shell client, and fails clients that crash, print rubbish or write twice", async () => {
  const onError = (command: string) => SCRIPT.replace('type=error', () => `{ ${command}; }`);
  const { exitCode, output, read } = await run('own-clients', [
    'libpq',
    { name: 'shell', image, command: SCRIPT },
    { name: 'crash', image, command: onError('echo "gave up with $PGPASSWORD" >&2; exit 7') },
    { name: 'rubbish', image, command: onError('echo Oops') },
    { name: 'twice', image, command: SCRIPT.replace('"$sql"', () => '"$sql; $sql"') },
  ]);
  expect(exitCode, output).toBe(1);
  const { clients = [], writes } = JSON.parse(read('run.json')) as RunResult;
  const byName = Object.fromEntries(clients.map((client) => [client.name, client]));
  expect(byName).toMatchObject({
    libpq: { state: 'recovered', lost: 0, doubled: 0 },
    shell: { state: 'recovered', lost: 0, doubled: 0 },
    crash: { state: 'broken', problem: 'ended with exit code 7' },
    rubbish: { state: 'broken' },
  });
  expect(byName['shell']?.outageMs).toBeGreaterThan(0);
  expect(byName['twice']?.doubled).toBeGreaterThan(2);
  expect(byName['rubbish']?.lastLines?.at(-1)).toBe('Oops');
  expect(read('logs/client-crash.log')).toContain('gave up with [hidden]');
  expect(writes).toMatchObject({ unexpected: 0, duplicated: 0 });
});

it('injects no fault when a driver refuses its settings', async () => {
  const { exitCode, output, read } = await run('bad-setting', [{ driver: 'pgjdbc', settings: { socketTimout: 5 } }]);
  expect(exitCode, output).toBe(3);
  expect(output).toContain('socketTimout');
  expect(JSON.parse(read('run.json'))).toMatchObject({ faults: [] });
});

it('names HAProxy for a pool that a switchover has frozen, and a connect timeout helps', async () => {
  // A pool lives on while one of its workers is free. With these retries, the only one waits until the server is down.
  const clients = [
    { name: 'plain', driver: 'psycopg', settings: { num_workers: 1 }, wait: '15s' },
    { name: 'timed', driver: 'psycopg', settings: { num_workers: 1, connect_timeout: 2 } },
  ];
  const { exitCode, output, read } = await run('frozen-pool', clients, {
    settings: { haproxyRetries: 10, haproxyWorkaround: false },
  });
  const bug = 'haproxy-frozen-connections';
  expect(exitCode, output).toBe(1);
  expect(output).toContain('Upgrade HAProxy');
  expect(JSON.parse(read('run.json'))).toMatchObject({
    unanswered: { bug },
    clients: [
      { name: 'plain', cause: { bug } },
      { name: 'timed', state: 'recovered' },
    ],
  });
});
