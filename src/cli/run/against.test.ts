import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { edit, enterRepository, put } from '../../commands/change/testing/repository.js';
import { reportCommand } from './report.js';
import { runCommand } from './run.js';

beforeEach(() => {
  enterRepository();
  vi.stubEnv('DOCKER_HOST', `unix://${resolve('no-engine')}`);
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  return () => {
    vi.unstubAllEnvs();
    stderr.mockRestore();
  };
});

const judge = (options = {}, name = 'leader-kill') =>
  runCommand([name], { config: ['cluster'], against: 'main', out: 'reports', json: true, ...options });

it('passes a comment without an engine, and stores that for `report`', async () => {
  edit('cluster/haproxy.cfg', 'mode tcp', 'mode tcp # not http');
  const { exitCode, stdout } = await judge({ junit: 'junit.xml' });
  expect([exitCode, JSON.parse(stdout)]).toMatchObject([0, { verdict: 'pass', isUntouched: true }]);
  expect(readFileSync('junit.xml', 'utf8')).toContain('tests="1" failures="0"');
  for (const folder of ['reports', 'reports/changes/latest'])
    expect(await reportCommand([folder], {})).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/PASS against main/) as string,
    });
});

it.each<[string, () => Promise<unknown>, RegExp]>([
  [
    'a last line without its end',
    () => (edit('cluster/haproxy.cfg', /\n$/, ''), judge()),
    /haproxy\.cfg:\d+:1: Missing LF/,
  ],
  ['an invalid scenario', () => (put('mine.yaml', 'steps: ['), judge({}, 'mine.yaml')), /mine\.yaml:1:/],
  ['an unknown setting', () => judge({ set: ['nonsense=1'] }), /nonsense/],
  ['an --out that is a file', () => judge({ out: 'mine.yaml' }), /cannot create mine\.yaml/],
])('refuses %s', async (_what, command, message) => {
  await expect(command()).rejects.toThrow(message);
  expect(existsSync('reports/change.md')).toBe(false);
});
