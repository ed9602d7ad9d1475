import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readHistory } from '../../../../src/history/read.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { readmeExamples, readSampleApplication } from '../../../../src/commands/library/testing/readme.js';
import { orphans } from '../../support/engine.js';
import { installPacked, runIn } from '../../support/packed.js';

const project = mkdtempSync(join(tmpdir(), 'patroni-chaos-application-'));
const npx = (...args: string[]) => runIn(project, 'npx', '--no-install', ...args);
const latest = (name: string, file = '') => join(project, 'reports', name, 'latest', file);
const resultOf = (name: string) => JSON.parse(readFileSync(latest(name, 'run.json'), 'utf8')) as RunResult;

const ENDINGS = `
import { startCluster } from 'patroni-chaos';
import { clusterFixture } from 'patroni-chaos/vitest';
import { Client } from 'pg';
import { beforeEach, describe, expect, test } from 'vitest';
const stack = { topology: 'minimal' };
const on = (name, options) => test.extend({ cluster: clusterFixture({ name, stack, ...options }) });
const pause = { fault: 'pause', target: 'any-replica' };

on('throws')('throws', async ({ cluster }) => {
  await cluster.inject(pause);
  throw new Error('a bug of the application');
});
describe('with a fault in force', () => {
  beforeEach(({ cluster }) => cluster.inject(pause), 300_000);
  on('hangs')('hangs', { timeout: 1000 }, ({ cluster }) => cluster.step({ wait: '10min' }));
});
on('early')('early', { timeout: 5000 }, ({ cluster }) => cluster.step({ wait: '10min' }));
on('violated', { stack: { tls: ['postgresql'] }, data: 'shop.sql' })('violated', async ({ cluster }) => {
  for (const url of [cluster.connectionString, cluster.nodes[cluster.leader()]]) {
    const client = new Client(url);
    await client.connect();
    const { rows } = await client.query('SELECT item, ssl FROM stock, pg_stat_ssl WHERE pid = pg_backend_pid()');
    await client.end();
    expect(rows).toEqual([{ item: 'book', ssl: true }]);
  }
  await expect(cluster.step({ sql: 'SELECT 1 / 0' })).rejects.toThrow(/division by zero/);
});
test('disposed', async () => {
  await using cluster = await startCluster({ name: 'disposed', stack });
  await cluster.inject(pause);
  await cluster.inject({ fault: 'kill', target: 'leather' });
});`;

// The one session is never replaced.
const STUCK = `
import { test } from 'patroni-chaos/vitest';
import { Client } from 'pg';
test('stuck', async ({ cluster }) => {
  const { host, port, user, password, database } = cluster;
  const client = new Client({ host, port, user, password, database }).on('error', () => {});
  await client.connect();
  await cluster.measure(() => client.query('SELECT 1'), { wait: '5s' });
  await cluster.switchover();
});`;

beforeAll(async () => {
  writeFileSync(join(project, 'stuck.test.ts'), STUCK);
  await installPacked(project, 'vitest@5', 'typescript@7', 'pg@8', '@types/pg@8', '@types/node@26');
  for (const { name, text } of [...readmeExamples(), readSampleApplication()]) writeFileSync(join(project, name), text);
  writeFileSync(join(project, 'endings.test.ts'), ENDINGS);
  writeFileSync(join(project, 'shop.sql'), "CREATE TABLE stock AS SELECT 'book' AS item;");
  const strict = ['--strict', '--module', 'nodenext', '--target', 'es2023', '--skipLibCheck', '--outDir', 'built'];
  const compiled = await npx('tsc', ...strict, 'twin.ts');
  expect(compiled.exitCode, compiled.all).toBe(0);
}, 600_000);
afterAll(() => rmSync(project, { recursive: true, force: true }));

it("the manual's script switches over in an imported twin", async () => {
  const patroni = 'name: a\netcd3: { hosts: etcd.example:2379 }\nbootstrap: { dcs: { ttl: 23, loop_wait: 1 } }\n';
  writeFileSync(join(project, 'patroni.yml'), patroni);
  const imported = await npx('patroni-chaos', 'import', '--patroni', 'patroni.yml', '-o', 'stack.yaml');
  expect(imported.exitCode, imported.all).toBe(0);
  const { exitCode, all } = await runIn(project, 'node', 'built/twin.js');
  expect(exitCode, all).toBe(0);
  expect(all).toMatch(/: (a|node[23]) leads\./);
  const events = await readHistory(latest('application', 'history.ndjson'));
  expect(events.find(({ kind }) => kind === 'config')).toMatchObject({ patroni: { ttlMs: 23_000 } });
  expect(resultOf('application').verdict).toBe('pass');
});

it.for([
  ['first', 0, 'recovered'],
  ['stuck', 1, 'not-recovered'],
] as const)('a measured function decides its test: %s', async ([file, expected, state]) => {
  const { exitCode, all } = await npx('vitest', 'run', `${file}.test.ts`);
  expect(exitCode, all).toBe(expected);
  const folder = readdirSync(join(project, 'reports')).find((name) => name.startsWith(file)) ?? '';
  const [client] = resultOf(folder).clients ?? [];
  expect(client).toMatchObject({ name: 'app', isFunction: true, state, lost: null });
  expect(client?.outageMs).toBeGreaterThan(2000);
});

// A process for each: the start of the next cluster must not be what removes this one.
it.for([
  ['throws', 'Error: a bug of the application'],
  ['hangs', 'Test timed out in 1000ms'],
  ['early', 'Test timed out in 5000ms'],
  ['violated', 'assertions passed, but the cluster failed a check'],
  ['disposed', 'got leather'],
] as const)('a failing test shows its own error and leaves nothing behind: %s', async ([name, message]) => {
  const { exitCode, all } = await npx('vitest', 'run', 'endings.test.ts', '-t', name, '--testTimeout=300000');
  expect(exitCode, all).toBe(1);
  expect(all).toContain(message);
  expect(all).not.toContain('Unhandled');
  expect(await orphans()).toEqual([]);
  // That timeout may come before there is a run.
  if (name !== 'early') expect(resultOf(name).faults.filter(({ healedAtMs }) => healedAtMs === null)).toEqual([]);
});
