import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeWithUnit, type Variation } from '../../../src/rules/testing/sample.js';
import { REPORTS, startCli } from './cli.js';
import type { AuditResult } from '../../../src/audit/result.js';

/** Audits a variation of the sample from the command line. */
export function startAudit(name: string, variation: Variation, options: string[]) {
  const { patroni, haproxy, paths } = writeWithUnit(mkdtempSync(join(tmpdir(), 'audit-')), variation);
  const out = join(REPORTS, 'audit', name);
  const files = [...paths, ...patroni.flatMap((file) => ['--patroni', file]), '--haproxy', haproxy];
  const run = startCli(['audit', ...files, ...options, '--seed', '56', '--out', out, '--json']);
  return { run, directory: join(out, 'audit', 'latest') };
}

/** Returns the objectives that the files are forecast to miss, and those that a drill has missed. Neither has one at risk. */
export function compareForecasts({ objectives, drills }: AuditResult): { forecast: string[]; measured: string[] } {
  const decided = objectives.filter(({ forecast }) => forecast?.state !== 'unknown');
  const missed = drills.flatMap(({ measures }) => measures.map(({ misses }) => misses));
  return {
    forecast: decided.flatMap(({ name, forecast }) => (forecast?.state === 'missed' ? name : [])),
    measured: decided.flatMap(({ name }) => (missed.includes(name) ? name : [])),
  };
}
