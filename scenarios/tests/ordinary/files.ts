import { mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Cell } from './cell.js';

/** Returns the text of each file of a cell by its path, with the cell's mistake in it. */
export function readFiles({ setup, mistake }: Pick<Cell, 'setup' | 'mistake'>): Map<string, string> {
  const folder = fileURLToPath(new URL(`setups/${setup}`, import.meta.url));
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const read = (path: string): string => {
    const text = readFileSync(join(folder, path), 'utf8');
    return mistake?.file.test(path) ? text.replaceAll(mistake.from, mistake.to) : text;
  };
  return new Map(paths.filter((path) => statSync(join(folder, path)).isFile()).map((path) => [path, read(path)]));
}

/** Writes the files of a cell into a new folder, and returns that. */
export function writeFiles(cell: Pick<Cell, 'setup' | 'mistake'>): string {
  const folder = join(mkdtempSync(join(tmpdir(), 'ordinary-')), cell.setup);
  for (const [path, text] of readFiles(cell)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

/** Returns the ways in which a result can name the deciding line: `db2.yml:10`, or the setting that the files lack. */
export function locateLine(cell: Cell): string[] {
  const { line } = cell;
  const files = [...readFiles(cell)];
  if ('lacks' in line) return files.some(([, text]) => text.includes(line.lacks)) ? [] : [line.lacks];
  return files
    .filter(([path]) => line.file.test(path))
    .flatMap(([path, text]) =>
      text.split('\n').flatMap((one, index) => (one.includes(line.text) ? `${basename(path)}:${index + 1}` : [])),
    );
}
