import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { renderJson } from '../../verdict/report/json.js';
import { exampleRun } from '../../verdict/report/testing/example.js';
import { matrixCommand } from './matrix.js';

it('joins the folders of releases that ran on several machines, and needs no engine for it', async () => {
  const out = mkdtempSync(join(tmpdir(), 'matrix-'));
  onTestFinished(() => rmSync(out, { recursive: true }));
  for (const suite of ['bookworm', 'trixie']) {
    const directory = join(out, suite, 'leader-kill', '1');
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'run.json'), renderJson(exampleRun().result));
  }
  const options = { out, suites: 'bookworm,trixie', resume: true, json: true };
  const { exitCode, stdout } = await matrixCommand(['leader-kill'], options);
  expect(exitCode).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    scenarios: [{ runs: [{ directory: 'bookworm/leader-kill/1' }, { directory: 'trixie/leader-kill/1' }] }],
  });
  expect(readFileSync(join(out, 'index.md'), 'utf8')).toContain('2 of 2 runs passed on 2 Debian releases');
});
