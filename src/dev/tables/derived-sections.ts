import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { composeDirectory } from '../../core/paths.js';
import { scenarioJsonSchema } from '../../scenario/file/json-schema.js';
import { markdownTable, tableRows } from './readme-sections.js';
import { referenceTables } from './scenario-reference.js';
import { knownBugsTable } from './known-bugs.js';
import { listProcedures } from './procedure-table.js';
import { TIMINGS_PAGE } from './timings/page.js';
import { readSection } from './write-page.js';

/** The generated sections that need no run, by page and name: reference tables, and copies of figures. */
export function derivedSections(): Record<string, Record<string, string>> {
  const { faults, expectations, settings } = referenceTables(JSON.parse(scenarioJsonSchema('inline')));
  return {
    'README.md': { results: readmeResults() },
    'docs/reference/drivers.md': {
      'node-postgres': quoteExample('js', 'drivers', 'db.mjs'),
      psycopg: quoteExample('python', 'drivers', 'db.py'),
      pgjdbc: quoteExample('java', 'drivers', 'Db.java'),
    },
    'docs/reference/procedures.md': { procedures: listProcedures() },
    'docs/reference/findings.md': { bugs: knownBugsTable() },
    'docs/reference/faults.md': { faults },
    'docs/reference/expectations.md': { expectations },
    'docs/reference/stacks.md': { settings },
  };
}

/** The failures of the page of timings, without their phases. */
function readmeResults(): string {
  const [head = [], ...rows] = tableRows(readSection(TIMINGS_PAGE, 'failures')).map((cells) => cells.slice(0, 4));
  return markdownTable(head, rows);
}

function quoteExample(language: string, ...path: string[]): string {
  return `\`\`\`${language}\n${readFileSync(join(composeDirectory(), 'examples', ...path), 'utf8')}\`\`\``;
}
