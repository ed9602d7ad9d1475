import { existsSync, readFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../src/core/paths.js';
import { readHistory } from '../../../src/history/read.js';
import { REPORTS } from '../support/cli.js';
import { locateStored, writeStoredRun, type StoredRun } from './stored.js';
import { CELLS } from './table.js';

/** Stores the latest run of the named cells, or else of every cell that is stored already. */
const named = process.argv.slice(2);
const unknown = named.find((name) => !CELLS.some((cell) => cell.name === name));
if (unknown !== undefined) throw new Error(`expected a cell such as vip-manager/leader-stop, got ${unknown}`);
const cells = CELLS.filter(({ name }) =>
  named.length > 0 ? named.includes(name) : existsSync(`${locateStored(name)}.json.br`),
);

for (const { name, scenario } of cells) {
  const directory = join(REPORTS, 'ordinary', name, scenario, 'latest');
  if (existsSync(directory)) writeStoredRun(name, await readRun(directory));
  process.stdout.write(`${name}: ${existsSync(directory) ? 'stored' : 'has no run, and stays as it is'}\n`);
}

async function readRun(directory: string): Promise<StoredRun> {
  const read = (file: string): string => readFileSync(join(directory, file), 'utf8');
  const run = {
    scenario: read('scenario.yaml'),
    events: await readHistory(join(directory, 'history.ndjson')),
    probed: (JSON.parse(read('prober.json')) as { outages: StoredRun['probed'] }).outages,
  };
  const text = JSON.stringify(run);
  const path = [packageRoot(), `${homedir()}/`, join(tmpdir(), 'patroni-chaos')].find((one) => text.includes(one));
  if (path !== undefined) throw new Error(`${directory} names a path of this machine: ${path}`);
  return run;
}
