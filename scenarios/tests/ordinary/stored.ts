import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { upgradeHistory } from '../../../src/history/upgrade.js';
import type { HistoryEvent } from '../../../src/history/events.js';
import type { Probed } from '../support/prober/probe.js';
import { upgradeRun } from '../../../src/run/output/upgrade-run.js';

/** A real run of one cell, with all its events. */
export interface StoredRun {
  /** The text of its scenario.yaml. */
  scenario: string;
  events: HistoryEvent[];
  probed: Probed['outages'];
}

export const STORED = fileURLToPath(new URL('stored', import.meta.url));

/** Returns the path of a cell's stored files, without an extension. */
export function locateStored(cell: string): string {
  return join(STORED, cell.replace('/', '.'));
}

/** An event's id is its position. Without the ids, the files are an eighth smaller. */
export function writeStoredRun(cell: string, run: StoredRun): void {
  const events = run.events.map(({ id, ...event }) => event);
  writeFileSync(`${locateStored(cell)}.json.br`, brotliCompressSync(JSON.stringify({ ...run, events })));
}

export function readStoredRun(cell: string): StoredRun {
  const run = JSON.parse(brotliDecompressSync(readFileSync(`${locateStored(cell)}.json.br`)).toString()) as StoredRun;
  for (const [index, event] of run.events.entries()) event.id = index + 1;
  return { ...run, events: upgradeRun(run.scenario, upgradeHistory(run.events)).events };
}
