import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { formatPromiseTable } from '../../../src/cli/run/promise-table.js';
import { shownPath } from '../../../src/core/shown-path.js';
import { selectScenarios } from '../../../src/scenario/file/select.js';
import { CATALOGUE_REPORTS, latestDirectory, startCli } from '../support/cli.js';
import { checkFirstExample, runFirstExample } from '../support/first-example.js';
import { checkCleanEnd, checkScenario, EACH_MS, runScenarios, type Batch } from '../support/run-scenarios.js';

const FAULTS = await selectScenarios({ names: [], all: false, tag: 'core' });
/** It shows that the suite can fail. */
const PLANTED = 'planted/frozen-patroni';
/** The line at the end of a run. */
const END_LINE = /^\[\d+\/\d+\] /;

let example: ReturnType<typeof runFirstExample>;
let batches: Batch[];

// Two clusters run at a time. The four faults take about as long as the example and the planted bug together.
beforeAll(
  async () => {
    example = runFirstExample();
    const planted = example.then(() => runScenarios([PLANTED], 1, END_LINE));
    batches = await Promise.all([runScenarios(FAULTS, 1, END_LINE), planted]);
  },
  (FAULTS.length + 1) * EACH_MS,
);

it.for([...FAULTS, PLANTED])('%s', (name, context) => checkScenario(name, batches, context));

it("the README's first example passes in its worst case", async () => checkFirstExample(await example));

it('ends with the table of the promises, which its page has too', async ({ task }) => {
  // Each call of `run` has written an index of its own runs only.
  const directories = [...FAULTS, PLANTED].map((name) => realpathSync(latestDirectory(name)));
  await startCli(['report', ...directories, '--out', CATALOGUE_REPORTS]);
  const page = join(CATALOGUE_REPORTS, 'index.html');
  const runs = batches.flatMap(({ results }) => results).map((result) => ({ result, isPrinted: false }));
  task.meta.promises = `${formatPromiseTable(runs, { width: 80, color: false })}\nindex  ${shownPath(page)}`;
  // No cell of a core fault is without a limit.
  expect(task.meta.promises.match(/^ {2}[\w-]+(?: +✓ [^✓\n]+){5}$/gm)).toHaveLength(4);
  expect(readFileSync(page, 'utf8')).toMatch(/id="promises"[^]*frozen-patroni/);
});

it('ends without an error of the harness, and leaves nothing', () => checkCleanEnd(batches));
