import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import type { RunResult } from '../../src/verdict/explain/run-result.js';
import type { Cell } from './ordinary/cell.js';
import { listDifferences } from './ordinary/compare.js';
import { readFiles } from './ordinary/files.js';
import { CELLS } from './ordinary/table.js';
import { REPORTS, startCli } from './support/cli.js';
import { probeRuns } from './support/prober/probe.js';

function writeFiles(cell: Cell): string {
  const folder = join(mkdtempSync(join(tmpdir(), 'ordinary-')), cell.setup);
  for (const [path, text] of readFiles(cell)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

// `-t vip-manager/` runs one set-up, and `-t vip-manager/leader-stop` one cell.
it.for(CELLS.map((cell) => [cell.name, cell] as const))('%s', async ([name, cell]) => {
  const out = join(REPORTS, 'ordinary', name);
  const question = [cell.scenario, '--config', '.', ...cell.limit.split(' ')];
  const command = startCli(['run', ...question, '--out', out], {}, writeFiles(cell));
  // A run that a busy machine has spoiled is repeated, and the last one counts.
  const probed = (await probeRuns(command, out)).at(-1);
  const { stdout, stderr } = await command;
  if (!probed) throw new Error(`the run had no load:\n${stderr}\n${stdout}`);
  const result = JSON.parse(readFileSync(join(probed.directory, 'run.json'), 'utf8')) as RunResult;
  expect(listDifferences(cell, result, stdout, probed.outages), stdout).toEqual([]);
});
