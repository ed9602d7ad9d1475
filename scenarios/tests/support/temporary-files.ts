import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** One folder for all that tests, and the processes they start and kill, write to the temporary directory. */
export default function collectTemporaryFiles(): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'patroni-chaos-tests-'));
  process.env['TMPDIR'] = folder;
  return () => rmSync(folder, { recursive: true, force: true });
}
