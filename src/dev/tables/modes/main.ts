import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPLICATION_MODES } from '../../../cluster/topology/replication-modes.js';
import { resultsPage, writeSections } from '../write-page.js';
import { measureCells } from './measure.js';
import { chosenCells, MODE_SCENARIOS, modesTable, withoutPass, type Cell, type ModeRun } from './table.js';

const PAGE = resultsPage('sync');

/**
 * Runs each fault in each replication mode, and writes a table of docs/results/sync.md from all runs in reports/modes/.
 * Usage: `npm run modes` for all, `npm run modes -- strict quorum leader-kill` for some modes and faults. `--missing`
 * leaves out what has passed before, and goes on after an end by Ctrl-C. `--table` runs nothing.
 */
const OUT = join('reports', 'modes');

const words = process.argv.slice(2);
const names = words.filter((word) => !word.startsWith('--'));
const chosen = words.includes('--table') ? [] : chosenCells(names);
const cells = words.includes('--missing') ? withoutPass(chosen, storedRuns()) : chosen;
const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => stop.abort(new Error(name)));
const notify = (text: string) => void process.stderr.write(`${text}\n`);
if (cells.length > 0) await measureCells(cells, { outOf: ({ mode }) => join(OUT, mode), signal: stop.signal, notify });

await writeSections(PAGE, { modes: modesTable(storedRuns()) });
process.stdout.write(`${PAGE}: written from ${storedRuns().length} runs\n`);
// A timer left behind by a library must not keep the process alive.
process.exit(stop.signal.aborted ? 130 : 0);

/** All runs of the table's scenarios, the newest first. */
function storedRuns(): ModeRun[] {
  const folderOf = ({ mode, scenario }: Cell) => join(OUT, mode, scenario);
  const folders = REPLICATION_MODES.flatMap((mode) => MODE_SCENARIOS.map((scenario) => folderOf({ mode, scenario })));
  return folders.filter(existsSync).flatMap((folder) =>
    readdirSync(folder)
      .filter((run) => run !== 'latest')
      .sort()
      .reverse()
      .map((run) => join(folder, run, 'run.json'))
      .filter(existsSync)
      .map((file) => JSON.parse(readFileSync(file, 'utf8')) as ModeRun),
  );
}
