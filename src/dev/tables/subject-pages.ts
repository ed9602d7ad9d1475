import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { packageRoot } from '../../core/paths.js';
import { TRACK_RECORD } from '../../scenario/file/bug.js';
import { scenarioFiles } from '../../scenario/file/find.js';
import { markdownTable, tableRows } from './readme-sections.js';
import { readSection, resultsPage, writeSections } from './write-page.js';

/** The subject of a scenario is its folder in scenarios/. */
export function subjectOf(file: string): string {
  return basename(dirname(file));
}

/** The subjects that have a page with a table of scenarios. The track record has another kind of table. */
function subjects(): string[] {
  const folders = new Set([...scenarioFiles().values()].map(subjectOf));
  return [...folders].filter((folder) => folder !== TRACK_RECORD && hasPage(folder)).toSorted();
}

function hasPage(subject: string): boolean {
  return existsSync(join(packageRoot(), resultsPage(subject)));
}

function rowsOf(subject: string): string[][] {
  return tableRows(readSection(resultsPage(subject), 'results')).slice(1);
}

/** The cells of every scenario's row by its name, whatever page it is on: a scenario that moves keeps its figures. */
export function storedRows(): Map<string, string[]> {
  return new Map(
    subjects()
      .flatMap(rowsOf)
      .map((cells) => [/`(.+)`/.exec(cells[0] ?? '')?.[1] ?? '', cells]),
  );
}

/** Writes a subject's table of scenarios. A new subject gets a page, with its folder's name as the title. */
export async function writeSubject(subject: string, table: string): Promise<void> {
  const intro =
    'Each row shows one run of a built-in scenario. ' +
    '[Results](../results.md) explains the test conditions and the columns.';
  const empty = `# ${subject}\n\n${intro}\n\n<!-- begin: results -->\n<!-- end: results -->\n`;
  if (!hasPage(subject)) writeFileSync(join(packageRoot(), resultsPage(subject)), empty);
  await writeSections(resultsPage(subject), { results: table });
}

/** The index of these pages, for docs/reference/results.md. */
export function subjectIndex(): string {
  const rows = subjects().map((subject) => {
    const title = /^# (.*)/.exec(readFileSync(join(packageRoot(), resultsPage(subject)), 'utf8'))?.[1] ?? subject;
    return [`[${title}](results/${subject}.md)`, String(rowsOf(subject).length)];
  });
  return markdownTable(['subject', 'scenarios'], rows);
}
