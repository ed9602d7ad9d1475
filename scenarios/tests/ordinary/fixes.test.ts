import { existsSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { resolveChoices } from '../../../src/commands/request/choices.js';
import { parseDuration } from '../../../src/core/units.js';
import { isTimerFix, type FixAdvice } from '../../../src/scenario/file/files-say.js';
import { findScenario } from '../../../src/scenario/file/find.js';
import { parseScenario } from '../../../src/scenario/file/load.js';
import { loadToRun } from '../../../src/scenario/file/to-run.js';
import { judge } from '../../../src/verdict/judge/judge.js';
import { findForegone } from '../../../src/verdict/report/result/before-run.js';
import type { Cell } from './cell.js';
import { writeFiles } from './files.js';
import { makeEdits } from './follow.js';
import { locateStored, readStoredRun } from './stored.js';
import { CELLS } from './table.js';

/** What the files say before any run. */
async function ask({ scenario, limit }: Cell, folder: string, set: string[] = []) {
  const rtoMs = parseDuration(/--rto (\S+)/.exec(limit)?.[1] ?? '') ?? undefined;
  const limits = { rtoMs, rpoMs: limit.includes('--rpo 0') ? 0 : undefined };
  const choices = await resolveChoices({ config: [folder], set, ...limits });
  return findForegone(await loadToRun(await findScenario(scenario), choices));
}

async function expectFixed(cell: Cell, findFixes: (folder: string) => Promise<FixAdvice[]>) {
  const folder = writeFiles(cell);
  onTestFinished(() => rmSync(dirname(folder), { recursive: true }));
  const fixes = await findFixes(folder);
  expect(fixes).not.toEqual([]);
  expect(fixes.flatMap(({ rtoMs }) => rtoMs ?? [])).toEqual([]);
  await makeEdits(folder, fixes);
  const after = await ask(
    cell,
    folder,
    fixes.flatMap(({ set = [] }) => set),
  );
  expect([after?.verdict ?? 'pass', after?.fixes ?? []]).toEqual([cell.afterFix, []]);
}

const mistakes = CELLS.filter(({ mistake }) => mistake).map((cell) => [cell.name, cell] as const);

// The other mistakes show only in a run.
const foregone = mistakes.filter(([, { scenario }]) => scenario === 'leader-kill');

it.for(foregone)('the files of %s meet the limit after their fix', ([, cell]) =>
  expectFixed(cell, async (folder) => (await ask(cell, folder))?.fixes ?? []),
);

const measured = mistakes.filter(
  ([name, { outage }]) => Array.isArray(outage) && existsSync(`${locateStored(name)}.json.br`),
);

it.for(measured)('the estimate of %s meets the limit after the fix of its stored run', ([name, cell]) =>
  expectFixed(cell, async () => {
    const run = readStoredRun(name);
    const { scenario } = await parseScenario(run.scenario, 'scenario.yaml', { hasRun: true });
    const { causes = [] } = judge(scenario, run.events);
    return causes.flatMap(({ fixes = [] }) => fixes).filter(isTimerFix);
  }),
);

it('the files of two synchronous nodes get a shorter wal_sender_timeout, as their run does', async () => {
  const cell = CELLS.find(({ name }) => name === 'two-synchronous/replica-network-loss') ?? expect.fail();
  const folder = writeFiles(cell);
  onTestFinished(() => rmSync(dirname(folder), { recursive: true }));
  const settings = (await ask(cell, folder))?.fixes.flatMap(({ set = [] }) => set);
  expect(settings).toContain('postgresql.parameters.wal_sender_timeout=20s');
});
