import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeCluster, type Variation } from '../../../src/audit/testing/sample.js';
import { REPORTS, startCli } from './cli.js';

/** Audits a variation of the sample from the command line. */
export function startAudit(name: string, variation: Variation, options: string[]) {
  const { patroni, haproxy } = writeCluster(mkdtempSync(join(tmpdir(), 'audit-')), variation);
  const out = join(REPORTS, 'audit', name);
  const files = [...patroni.flatMap((file) => ['--patroni', file]), '--haproxy', haproxy];
  const run = startCli(['audit', ...files, ...options, '--seed', '56', '--out', out, '--json']);
  return { run, directory: join(out, 'audit', 'latest') };
}
