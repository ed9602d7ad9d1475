import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { packageRoot } from '../../src/core/paths.js';
import { readHistory } from '../../src/history/read.js';
import type { RunResult } from '../../src/verdict/judge/run-result.js';
import { REPORTS, startCli } from './support/cli.js';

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
  expect(['charged twice']).toEqual([]);
});
test('needs no cluster', () => {});
test('passes', async ({ cluster }) => {
  for (const url of Object.values(cluster.nodes)) expect(await ask(url, 'TABLE mine')).toEqual([{ n: 7 }]);
});
// With a spare run of the shared fixture on the running stack, it would wait forever.
base.extend({ own: clusterFixture({ out: 'other' }) }).runIf(process.env.PATRONI_CHAOS_ATTACH)('beside', ({ own }) => {});
test.runIf(process.env.DIES)('dies', async ({ cluster }) => {
  await cluster.inject({ fault: 'pause', target: 'any-replica' });
  process.kill(process.pid, 'SIGKILL');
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
    { title: 'fails', verdict: 'fail', interrupted: false, testErrors: [{ at: 'pay.test.js:14' }] },
    { title: 'passes', verdict: 'pass' },
  ]);
  expect(output).toMatch(/Tests +1 failed \|/);
  const histories = await Promise.all(folders.map((folder) => readHistory(join(folder, 'history.ndjson'))));
  return histories.map((events) => events.find((event) => event.kind === 'run-start')?.isReused);
}

it('the tests of a file share a cluster, and each has its own verdict', async () => {
  expect(await checkReports((await runTests({})).all)).toEqual([false, true]);
});

describe('the stack of `up`', () => {
  let printed = '';
  beforeAll(async () => {
    printed = (await startCli(['up'])).stdout;
  }, 300_000);
  afterAll(() => startCli(['down']), 120_000);

  it('serves tests, also after one was killed in a fault, and gets its settings back', async () => {
    await runTests({ PATRONI_CHAOS_ATTACH: '1', DIES: '1' }, '-t', 'dies');
    expect(await checkReports((await runTests({ PATRONI_CHAOS_ATTACH: '1' })).all)).toEqual([true, true]);
    const [, container = ''] = /docker exec (\S+) patronictl/.exec(printed) ?? [];
    const { stdout } = await execa('docker', ['exec', container, 'patronictl', 'show-config']);
    expect(stdout).toContain('synchronous_mode: false');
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
