import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readHistory } from '../../../../../src/history/read.js';
import type { RunResult } from '../../../../../src/verdict/explain/run-result.js';
import { installPacked, runIn } from '../../../support/packed.js';

const empty = mkdtempSync(join(tmpdir(), 'patroni-chaos-sample-'));
const project = join(empty, 'samples', 'failover-tests');
const cli = (...args: string[]) => runIn(empty, 'node_modules/.bin/patroni-chaos', ...args);
const latest = (name: string, file = '') => join(project, 'reports', name, 'latest', file);
const readResult = (name: string) => JSON.parse(readFileSync(latest(name, 'run.json'), 'utf8')) as RunResult;

beforeAll(async () => {
  const { filename } = await installPacked(empty);
  await cli('samples');
  const install = await runIn(project, 'npm', 'install', '--no-audit', '--save-dev', join(empty, filename));
  expect(install.exitCode, install.all).toBe(0);
}, 600_000);
afterAll(() => rmSync(empty, { recursive: true, force: true }));

it('the sample project passes on its stack file, with a worker for each file', async () => {
  const { exitCode, all } = await runIn(project, 'npm', 'test', '--', '--maxWorkers=2');
  expect(exitCode, all).toBe(0);
  for (const name of ['switchover', 'leader-dies', 'retry']) {
    expect(readResult(name)).toMatchObject({ verdict: 'pass', stackFile: 'stack.yaml' });
    const events = await readHistory(latest(name, 'history.ndjson'));
    expect(events.find(({ kind }) => kind === 'config')).toMatchObject({ patroni: { synchronousMode: true } });
  }
  for (const name of ['dead-leader', 'demoted-leader']) expect(readResult(name).verdict).toBe('pass');
  expect(readResult('retry').faults).toMatchObject([
    { fault: 'commit-answer-lost', proof: expect.stringContaining('(INSERT INTO orders') as string },
  ]);
  expect(JSON.parse((await cli('replay', latest('retry'), '--json')).stdout)).toEqual(readResult('retry'));
  const validated = await cli('validate', latest('retry', 'scenario.yaml'));
  expect(validated.exitCode, validated.all).toBe(0);
  // The project and its reports lie inside the folder that the README audits.
  const audited = await cli('audit', 'samples', '--static', '--rto', '45s', '--rpo', '0');
  expect(audited.exitCode, audited.all).toBe(0);
});

it('it fails once the bound is too tight', async () => {
  const file = join(project, 'failover.test.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace('< 30s', '< 5s'));
  const { exitCode, all } = await runIn(project, 'npm', 'test', '--', '-t', 'leader-dies');
  expect(exitCode, all).toBe(1);
  expect(all.replaceAll(/\s+/g, ' ')).toMatch(/FAIL leader-dies: Writes were down for .* limit is 5 s/);
  expect(readResult('leader-dies').checks.filter(({ verdict }) => verdict === 'fail')).toMatchObject([
    { name: 'write-outage' },
  ]);
});

it.each([
  ['blind-retry', 'does not double', "expected [ 'book', 'book' ] to deeply equal [ 'book' ]"],
  ['no-timeout', 'does not hang', "expected 'still waiting' to be 'placed'"],
  ['kept-session', 'does not stay', "expected 'still waiting' to be 'placed'"],
])('the bug %s fails its test at its own assertion', async (bug, title, assertion) => {
  const { exitCode, all } = await runIn(project, 'env', `BUGS=${bug}`, 'npm', 'test', '--', 'orders', '-t', title);
  expect(exitCode, all).toBe(1);
  expect(all).toContain(assertion);
});
