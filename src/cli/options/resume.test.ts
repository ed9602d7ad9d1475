import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { thisOwner } from '../../commands/campaign/resume.js';
import { renderJson } from '../../verdict/report/json.js';
import { exampleRun } from '../../verdict/report/testing/example.js';
import { program } from '../program.js';
// The commands load these when they are called, which would count towards the time of a test.
import '../audit/audit.js';
import '../explore/explore.js';
import '../versions/matrix.js';

async function cli(...words: string[]) {
  let stdout = '';
  await program((result) => (stdout = result.stdout)).parseAsync(words, { from: 'user' });
  return stdout;
}

function folder() {
  const path = mkdtempSync(join(tmpdir(), 'resume-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

function holding(request: object, more: object = {}) {
  const path = folder();
  const stored = { schemaVersion: 1, directory: process.cwd(), request, ...more };
  writeFileSync(join(path, 'request.json'), JSON.stringify(stored));
  return path;
}

const REQUESTS = {
  matrix: { names: ['leader-kill'], suites: 'trixie' },
  audit: { seed: 1, startedAt: '' },
  explore: { seed: 1, startedAt: '', forMs: 1, shrinkForMs: 1 },
};

it.each(['campaign', 'matrix', 'audit', 'explore'])('%s --resume takes no other seed', async (command) => {
  await expect(cli(command, '--resume', folder(), '--workers', '2', '--seed', '1')).rejects.toMatchObject({
    code: 'RESUME',
    exitCode: 64,
    message: 'expected --resume without --seed: the directory already says what to run',
  });
});

it('campaign --resume takes no other scenario', async () => {
  await expect(cli('campaign', 'steady', '--resume', folder())).rejects.toThrow('expected --resume without steady');
});

describe.each(Object.entries(REQUESTS))('%s --resume', (command, request) => {
  it('leaves a directory alone while its process lives', async () => {
    const path = holding(request, { owner: thisOwner().replace(/\.p\d+\.t\d+/, '.p1.t0') });
    await expect(cli(command, '--resume', path)).rejects.toThrow(`${path} is still running, as process 1`);
  });

  it('names the working directory in which it began', async () => {
    const path = holding(request, { directory: '/elsewhere' });
    await expect(cli(command, '--resume', path)).rejects.toThrow('expected to resume in /elsewhere');
  });

  it("refuses another command's directory", async () => {
    for (const other of Object.values(REQUESTS).filter((one) => one !== request))
      await expect(cli(command, '--resume', holding(other))).rejects.toThrow('is that of another command');
  });
});

it('a matrix goes on from its directory alone, as it does from its options and a bare --resume', async () => {
  const out = folder();
  mkdirSync(join(out, 'trixie', 'leader-kill', '1'), { recursive: true });
  writeFileSync(join(out, 'trixie', 'leader-kill', '1', 'run.json'), renderJson(exampleRun().result));
  const first = await cli('matrix', '--suites', 'trixie', '--out', out, '--resume', 'leader-kill', '--seed', '7');
  expect(first).toContain('1 of 1');
  expect(await cli('matrix', '--resume', out)).toBe(first);
  expect(JSON.parse(readFileSync(join(out, 'request.json'), 'utf8'))).toMatchObject({ request: { seed: 7 } });
});
