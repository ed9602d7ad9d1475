import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert, expect, it } from 'vitest';
import { commandsOf } from '../../../../../src/run/output/reproduce.js';
import { findScenario } from '../../../../../src/scenario/file/find.js';
import type { RunResult } from '../../../../../src/verdict/explain/run-result.js';
import { listDifferences } from '../../../ordinary/compare.js';
import { writeFiles } from '../../../ordinary/files.js';
import { makeEdits } from '../../../ordinary/follow.js';
import { CELLS } from '../../../ordinary/table.js';
import { REPORTS, startCli } from '../../../support/cli.js';
import { probeRuns } from '../../../support/prober/probe.js';

const readResult = (directory: string) => JSON.parse(readFileSync(join(directory, 'run.json'), 'utf8')) as RunResult;

// `-t vip-manager/` runs one set-up, and `-t vip-manager/leader-stop` one cell.
it.for(CELLS.map((cell) => [cell.name, cell] as const))('%s', async ([name, cell]) => {
  const out = join(REPORTS, 'ordinary', name);
  const question = [cell.scenario, '--config', '.', ...cell.limit.split(' ')];
  const folder = writeFiles(cell);
  const command = startCli(['run', ...question, '--out', out], {}, folder);
  // A run that a busy machine has spoiled is repeated, and the last one counts.
  const probed = (await probeRuns(command, out)).at(-1);
  const { stdout, stderr } = await command;
  if (!probed) throw new Error(`the run had no load:\n${stderr}\n${stdout}`);
  const result = readResult(probed.directory);
  expect.soft(listDifferences(cell, result, stdout, probed.outages), stdout).toEqual([]);
  if (cell.scenario === 'leader-kill' && result.verdict !== 'inconclusive' && cell.router.startsWith('haproxy')) {
    const hasOwnTimeouts = result.notTested?.some(({ text }) => text.startsWith('Clients without timeouts'));
    const hangs = result.checks.some(({ name, verdict }) => name === 'hung-sessions' && verdict === 'fail');
    const isLate = probed.hungMs > (result.userOptions?.rtoMs ?? Infinity);
    if (!hasOwnTimeouts) expect.soft(isLate, `a session without a timeout hung for ${probed.hungMs} ms`).toBe(hangs);
  }
  if (!cell.afterFix) return;

  const { retry } = await commandsOf(result, await findScenario(cell.scenario));
  assert(retry, `the result has no command to try its fix:\n${stdout}`);
  expect(stdout.replaceAll(/\\\n */g, '')).toContain(retry);
  const fixes = result.causes?.flatMap((cause) => cause.fixes ?? []) ?? [];
  // The limit may not be met by raising it.
  expect(fixes.flatMap(({ rtoMs }) => rtoMs ?? [])).toEqual([]);
  await makeEdits(folder, fixes);
  const fixed = await startCli([...retry.split(' ').slice(1), '--out', join(out, 'fixed')], {}, folder);
  expect(readResult(join(out, 'fixed', cell.scenario, 'latest')).verdict, stdout + fixed.stdout).toBe(cell.afterFix);
});
