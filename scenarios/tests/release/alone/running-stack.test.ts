import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { packageRoot } from '../../../../src/core/paths.js';
import { readHistory } from '../../../../src/history/read.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../support/cli.js';

const project = join(REPORTS, 'running-stack');

const TESTS = `
import { clusterFixture } from 'patroni-chaos/vitest';
import pg from 'pg';
import { expect, test as base } from 'vitest';
const test = base.extend({ cluster: [clusterFixture({ replication: 'sync' }), { scope: 'file' }] });
async function ask(url, text) {
  const client = new pg.Client(url);
  await client.connect();
  return (await client.query(text).finally(() => client.end())).rows;
}
test('fails', async ({ cluster }) => {
  await ask(cluster.connectionString, 'DROP TABLE IF EXISTS mine; CREATE TABLE mine AS SELECT 7 AS n');
  await cluster.inject({ fault: 'pause', target: 'any-replica' });
  await cluster.step({ exec: 'patronictl pause', target: 'leader' });
  expect(['charged twice']).toEqual([]);
});
test('needs no cluster', () => {});
test('passes', async ({ cluster }) => {
  for (const url of Object.values(cluster.nodes)) expect(await ask(url, 'TABLE mine')).toEqual([{ n: 7 }]);
  await cluster.step({ exec: '! patronictl show-config | grep pause', target: 'leader' });
});
// With a spare run of the shared fixture on the running stack, it would wait forever.
base.extend({ own: clusterFixture({ out: 'other' }) }).runIf(process.env.PATRONI_CHAOS_ATTACH)('beside', ({ own }) => {});
test.runIf(process.env.DIES)('dies', async ({ cluster }) => {
  await cluster.inject({ fault: 'pause', target: 'any-replica' });
  process.kill(process.pid, 'SIGKILL');
});
test.runIf(process.env.RETRIES).for(['table', 'loop'])('retries, by %s', async (way, { cluster }) => {
  const pool = new pg.Pool({ connectionString: cluster.connectionString }).on('error', () => {});
  await pool.query('DROP TABLE IF EXISTS visits, jobs, orders; CREATE TABLE visits (); CREATE TABLE jobs ()');
  await pool.query('CREATE TABLE orders (id int UNIQUE)');
  const retry = (text) => pool.query(text).catch(() => retry(text));
  const reset = () => pool.query('DELETE FROM orders');
  const work = async () => {
    while (!pool.ending) await pool.query('INSERT INTO jobs SELECT FROM pg_sleep(0.01)').catch(() => {});
  };
  void work();
  // Without an id, the retry is blind.
  for (let round = 0; round < 10; round += 1) for (const id of [null, 1]) {
    const counts = [];
    const order = async () => {
      await retry('INSERT INTO visits DEFAULT VALUES');
      await pool.query('SELECT pg_sleep(0.1)');
      await retry('INSERT INTO orders VALUES (' + id + ') ON CONFLICT DO NOTHING');
      counts.push((await pool.query('TABLE orders')).rowCount);
    };
    if (way === 'loop') await cluster.loseEachCommitAnswer(order, { reset });
    else {
      await reset();
      await cluster.inject({ fault: 'commit-answer-lost', target: 'leader', table: 'orders' });
      await order();
    }
    expect(Math.max(...counts)).toBe(id === null ? 2 : 1);
  }
  await pool.end();
});`;

beforeAll(() => {
  rmSync(project, { recursive: true, force: true });
  mkdirSync(join(project, 'node_modules'), { recursive: true });
  symlinkSync(packageRoot(), join(project, 'node_modules', 'patroni-chaos'));
  writeFileSync(join(project, 'pay.test.js'), TESTS);
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(project, 'vitest.config.js'), 'export default { test: { testTimeout: 300_000 } };');
});

function runTests(env: Record<string, string>, ...args: string[]) {
  rmSync(join(project, 'reports'), { recursive: true, force: true });
  const vitest = join(packageRoot(), 'node_modules', 'vitest', 'vitest.mjs');
  const options = { cwd: project, reject: false, all: true, env: { NO_COLOR: '1', VITEST: '', ...env } } as const;
  return execa('node', [vitest, 'run', '--root', project, ...args], options);
}

/** Expects a folder and a verdict for each test that used the cluster. Returns whether each found it running. */
async function checkReports(output: string) {
  const folders = readdirSync(join(project, 'reports')).map((name) => join(project, 'reports', name, 'latest'));
  const results = folders.map((folder) => JSON.parse(readFileSync(join(folder, 'run.json'), 'utf8')) as RunResult);
  expect(results, output).toMatchObject([
    { title: 'fails', verdict: 'fail', interrupted: false, testErrors: [{ at: 'pay.test.js:15' }] },
    { title: 'passes', verdict: 'pass' },
  ]);
  expect(output).toMatch(/Tests +1 failed \|/);
  const histories = await Promise.all(folders.map((folder) => readHistory(join(folder, 'history.ndjson'))));
  return histories.map((events) => events.find((event) => event.kind === 'run-start')?.isReused);
}

it('the tests of a file share a cluster, and each has its own verdict', async () => {
  expect(await checkReports((await runTests({})).all)).toEqual([false, true]);
});

it('after an earlier write and beside a worker, only a blind retry doubles its order, in each of 10 tries', async () => {
  const { exitCode, all } = await runTests({ RETRIES: '1' }, '-t', 'retries');
  expect(exitCode, all).toBe(0);
  expect(all.match(/lost the answer to transaction \d+ on orders/g)).toHaveLength(40);
});

describe('the stack of `up`', () => {
  let printed = '';
  beforeAll(async () => {
    printed = (await startCli(['up'])).stdout;
  }, 300_000);
  afterAll(() => startCli(['down']), 120_000);

  it('serves tests, also after one was killed in a fault, and gets its settings back', async () => {
    await runTests({ PATRONI_CHAOS_ATTACH: '1', DIES: '1' }, '-t', 'dies');
    // The reaper writes the reports last.
    const [died = ''] = readdirSync(join(project, 'reports')).filter((name) => name.includes('dies'));
    await expect
      .poll(() => existsSync(join(project, 'reports', died, 'latest', 'report.html')), { timeout: 90_000 })
      .toBe(true);
    expect(await checkReports((await runTests({ PATRONI_CHAOS_ATTACH: '1' })).all)).toEqual([true, true]);
    const [, container = ''] = /docker exec (\S+) patronictl/.exec(printed) ?? [];
    const { stdout } = await execa('docker', ['exec', container, 'patronictl', 'show-config']);
    expect(stdout).toContain('synchronous_mode: false');
  });

  it('is listed, and says again how to reach it', async () => {
    const [name = ''] = printed.split(' ');
    const listed: unknown = JSON.parse((await startCli(['up', '--list', '--json'])).stdout);
    expect(listed).toMatchObject([{ project: name, command: 'patroni-chaos up' }]);
    const listClients = (text: string) => text.match(/^ {2}(export|psql|patroni-chaos) .*/gm);
    expect(listClients((await startCli(['up', '--show', name])).stdout)).toEqual(listClients(printed));
  });

  it('serves `run`, but no scenario for another stack', async () => {
    const run = (...args: string[]) => startCli(['run', ...args, '--attach', '--out', join(project, 'runs')]);
    const other = await run('switchover', '--profile', 'production');
    expect([other.exitCode, other.stdout]).toEqual([2, expect.stringContaining('another stack')]);
    const { exitCode, stdout } = await run('switchover');
    expect(exitCode, stdout).toBe(0);
    expect((await startCli(['down'])).stdout).toMatch(/removed \w+: 7 containers/);
  });
});
