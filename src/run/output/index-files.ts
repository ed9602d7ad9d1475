import { lstatSync, readFileSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import { orRefuse, write } from '../../core/output.js';

/** The first line of both files, by which a later command knows them as ours. */
const STAMP = '<!-- patroni-chaos index: the next run or report replaces this file -->\n';

/** Up to 0.15.0 there was no stamp. Those indexes, of runs or of a matrix, are known by their fixed parts. */
const UNSTAMPED = {
  'index.html': [
    /^<!doctype html>\n.*\n.*\n<title>[A-Z]+ (?:campaigns|(?:Patroni acceptance test, )?[\d,]+ runs?) – patroni-chaos</,
    /^<!doctype html>\n.*\n.*\n<title>.* – patroni-chaos<[^]*<section id="suites">/,
  ],
  'index.md': [
    /^## .*\n\n.*patroni-chaos \d.*\n[^]*\n<details><summary>Versions and machine<\/summary>\n/,
    /^## .*\n\n.*patroni-chaos \d.*\n\n### (?:Did not pass|Campaigns|Newest campaigns?)\n/,
    /^## .*\n\n### By Debian release\n[^]*\n<sub>patroni-chaos \d.*<\/sub>\n$/,
  ],
};

/** @throws UsageError `INDEX_NOT_OURS` if an index in that folder would replace a file that we did not write. */
export function refuseForeignIndex(folder: string): void {
  const foreign = Object.entries(UNSTAMPED)
    .filter(([name, shapes]) => isForeign(join(folder, name), shapes))
    .map(([name]) => shownPath(join(folder, name)));
  if (foreign.length === 0) return;
  throw new UsageError(`the index would replace ${foreign.join(' and ')}, which patroni-chaos did not write`, {
    code: 'INDEX_NOT_OURS',
    hint: 'Choose another folder with --out DIR.',
  });
}

function isForeign(file: string, shapes: readonly RegExp[]): boolean {
  const found = lstatSync(file, { throwIfNoEntry: false });
  if (!found) return false;
  if (!found.isFile()) return true;
  const text = readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
  return !text.startsWith(STAMP) && !shapes.some((shape) => shape.test(text));
}

/** Writes `index.html` and `index.md`, or neither. @throws as refuseForeignIndex; EnvironmentError `REPORT_WRITE` */
export async function writeIndexFiles(folder: string, page: { html: string; markdown: string }): Promise<void> {
  await orRefuse(folder, () => mkdir(folder, { recursive: true }));
  refuseForeignIndex(folder);
  await replace(join(folder, 'index.html'), STAMP + page.html);
  await replace(join(folder, 'index.md'), STAMP + page.markdown);
}

/** A full disk must not leave an empty file, which would have no stamp. */
async function replace(file: string, text: string): Promise<void> {
  const draft = `${file}.${process.pid}`;
  await write(draft, text);
  await orRefuse(file, () => rename(draft, file));
}
