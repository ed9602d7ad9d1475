import { mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { orRefuse, write } from '../../core/output.js';
import { INDEX_STAMP, requireReplaceable } from '../../core/replaceable.js';

/** @throws UsageError `FILE_NOT_OURS` if an index in that folder would replace a file that we did not write. */
export function refuseForeignIndex(folder: string): void {
  for (const name of ['index.html', 'index.md']) requireReplaceable(join(folder, name), 'index', '--out');
}

/** Writes `index.html` and `index.md`, or neither. @throws as refuseForeignIndex; EnvironmentError `REPORT_WRITE` */
export async function writeIndexFiles(folder: string, page: { html: string; markdown: string }): Promise<void> {
  await orRefuse(folder, () => mkdir(folder, { recursive: true }));
  refuseForeignIndex(folder);
  await replace(join(folder, 'index.html'), INDEX_STAMP + page.html);
  await replace(join(folder, 'index.md'), INDEX_STAMP + page.markdown);
}

/** A full disk must not leave an empty file, which would have no stamp. */
async function replace(file: string, text: string): Promise<void> {
  const draft = `${file}.${process.pid}`;
  await write(draft, text);
  await orRefuse(file, () => rename(draft, file));
}
