import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { packRun, unpackRun } from './run-files.js';

function runDirectory(): { from: string; to: string } {
  const folder = mkdtempSync(join(tmpdir(), 'run-files-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [from, to] = [join(folder, 'from'), join(folder, 'to')];
  mkdirSync(join(from, 'logs'), { recursive: true });
  for (const name of ['run.json', 'report.html', 'history.ndjson']) writeFileSync(join(from, name), name);
  writeFileSync(join(from, 'logs', 'patroni1.log'), 'lines');
  return { from, to };
}

it('takes a whole run directory along', async () => {
  const { from, to } = runDirectory();
  await unpackRun(await packRun(from), to);
  expect(readdirSync(to, { recursive: true }).sort()).toEqual(readdirSync(from, { recursive: true }).sort());
  expect(readFileSync(join(to, 'logs', 'patroni1.log'), 'utf8')).toBe('lines');
});
