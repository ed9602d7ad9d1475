import { appendFileSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { packageRoot } from '../../core/paths.js';
import { tableRows } from './readme-sections.js';
import { writeSections } from './write-page.js';

const PAGE = 'docs/reference/results.md';
const PATH = join(packageRoot(), PAGE);

/** The subject of a scenario is its folder in scenarios/. */
export function subjectOf(file: string): string {
  return basename(dirname(file));
}

/** The cells of every scenario's row by its name, whatever section it is in: a scenario that moves keeps its figures. */
export function storedRows(): Map<string, string[]> {
  return new Map(
    tableRows(readFileSync(PATH, 'utf8')).flatMap((cells) => {
      const [, name] = /^\[`(.+)`\]/.exec(cells[0] ?? '') ?? [];
      return name === undefined ? [] : [[name, cells] as const];
    }),
  );
}

/** Writes a subject's table of scenarios. A new subject gets a section, with its folder's name as the heading. */
export async function writeSubject(subject: string, table: string): Promise<void> {
  const begin = `<!-- begin: ${subject} -->`;
  if (!readFileSync(PATH, 'utf8').includes(begin))
    appendFileSync(PATH, `\n## ${subject}\n\n${begin}\n<!-- end: ${subject} -->\n`);
  await writeSections(PAGE, { [subject]: table });
}
