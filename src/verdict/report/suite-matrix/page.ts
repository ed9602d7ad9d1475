import { formatStamp } from '../../../core/harness-version.js';
import { small, soft, strong, verdictMark, type Block, type Document, type Row } from '../document/model.js';
import { formatVersions } from '../format.js';
import { cellText, linkToRun } from '../run-index/page.js';
import { CHANGED, headlineOf, LEGEND, type MatrixRun, type SuiteMatrix } from './matrix.js';

const STYLE = `
#suites table{table-layout:fixed}td p{margin:0}td .rows{gap:0 10px;font-variant-numeric:tabular-nums}
dd b a{color:inherit}dd span{font-weight:600}dd small{display:block;font-size:12px;font-weight:400}
mark{display:block;background:var(--warn-bg);color:inherit;border-radius:4px;font-weight:600}
@media (max-width:720px){#suites .stack td{padding:6px 0}
#suites .stack td[data-l]::before{display:block;font-weight:600;color:var(--ink)}}
`;

/** index.html and index.md of a matrix, with links to the reports of its runs. */
export function matrixPage(matrix: SuiteMatrix): Document {
  const suites = matrix.suites.map(({ suite }) => suite);
  const runs = {
    columns: ['', ...suites],
    cells: matrix.rows.map((row) => [[strong(row.scenario), soft(row.title)], ...row.runs.map(factsOf)]),
  };
  const programs = {
    columns: [{ title: 'release', whole: true }, 'programs'],
    cells: matrix.suites.map(({ suite, versions }) => [strong(suite), versions ? formatVersions(versions) : 'not run']),
  };
  return {
    title: suites.join(', '),
    headline: headlineOf(matrix),
    blocks: [
      { id: 'suites', title: 'By Debian release', blocks: [runs, small(LEGEND)] },
      { id: 'versions', title: 'Versions', blocks: [programs, formatStamp(matrix).map(small)] },
    ],
    style: STYLE,
  };
}

function factsOf(one: MatrixRun | null): Block {
  if (!one) return soft('not run');
  const { run, facts, host } = one;
  const rows = facts.map((fact): Row => {
    const value =
      fact.name === 'verdict' ? verdictMark(run.result.verdict, linkToRun(run, fact.value)) : cellText(fact);
    return [fact.name, fact.changed ? { text: [`${CHANGED} `, value], style: 'marked' } : value];
  });
  return { rows: [...rows, ['host', host]] };
}
