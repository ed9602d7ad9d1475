import { join } from 'node:path';
import { DEFAULT_SUITE, SUITES } from '../../core/packages.js';
import { tellingRuns } from '../../run/output/find-runs.js';
import { fileOfScenario, loadScenarios } from '../../scenario/file/find.js';
import { markdownTable, tableRows } from './readme-sections.js';
import { readSection, writeSections } from './write-page.js';
import { scenarioLink } from './scenario-link.js';

const PAGE = 'docs/reference/releases.md';

/**
 * Writes the table of docs/reference/releases.md: the verdict of each scenario on each Debian release but the default, from
 * the runs of `patroni-chaos matrix` in reports/matrix. What has no run there keeps its cell, so that one scenario or
 * one release can be run by itself. Usage: `npm run tool -- releases`.
 */
const OUT = process.argv[2] ?? join('reports', 'matrix');

const scenarios = await loadScenarios();
const [oldHead = [], ...oldRows] = tableRows(readSection(PAGE, 'releases'));
const names = oldRows.map(([link = '']) => /([\w-]+)\.yaml\)/.exec(link)?.[1] ?? '');
const passedBefore: string[] = readSection(PAGE, 'passing').match(/[\w-]+/g) ?? [];

// The default release has its figures on the page of results.
const columns = SUITES.filter((suite) => suite !== DEFAULT_SUITE).map((suite) => {
  const index = oldHead.findIndex((cell) => cell.startsWith(`\`${suite}\``));
  const cells = new Map<string, string>();
  if (index >= 0) {
    for (const name of passedBefore) cells.set(name, 'pass');
    for (const [row, name] of names.entries()) cells.set(name, oldRows[row]?.[index] ?? '–');
  }
  return { suite, head: oldHead[index], cells };
});
for (const column of columns) {
  for (const { result } of await tellingRuns(join(OUT, column.suite), scenarios, OUT)) {
    const { scenario, versions, verdict } = result;
    column.cells.set(scenario, verdict === 'fail' ? '**fail**' : verdict);
    if (versions.patroni) column.head = `\`${column.suite}\`, Patroni ${versions.patroni}`;
  }
}

const measured = columns.flatMap(({ head, cells }) => (head === undefined ? [] : [{ head, cells }]));
const listed = [...new Set(measured.flatMap(({ cells }) => [...cells.keys()]))]
  .filter((scenario) => fileOfScenario(scenario) !== undefined)
  .filter((scenario) => measured.some(({ cells }) => (cells.get(scenario) ?? '–') !== '–'))
  .toSorted((a, b) => a.localeCompare(b));
const passing = listed.filter((scenario) => measured.every(({ cells }) => cells.get(scenario) === 'pass'));
const rows = listed
  .filter((scenario) => !passing.includes(scenario))
  .map((scenario) => [scenarioLink(scenario), ...measured.map(({ cells }) => cells.get(scenario) ?? '–')]);
const table = markdownTable(['scenario', ...measured.map(({ head }) => head)], rows);
await writeSections(PAGE, { releases: table, passing: passing.map((name) => `\`${name}\``).join(', ') });
