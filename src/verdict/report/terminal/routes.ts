import type { RunResult } from '../../judge/run-result.js';
import { ROUTE_COLUMNS, routeHazards, routeRows } from '../routes.js';
import { alignedLines, columns, oneLine, paragraph, printable, type Colors } from './text.js';

/** Columns that a narrow terminal does without, the first to be left out first. */
const LEFT_OUT = [
  'new sessions',
  'added',
  'to open',
  'stale reads',
  'still hung',
  'routing',
  'read outage',
  'service down',
  'hung',
  'errors',
];

/** The routes of a run with several, one a line; on a very narrow terminal one a paragraph. */
export function routeLines(result: RunResult, width: number, c: Colors): string[] {
  const rows = routeRows(result).map((cells) => cells.map(oneLine));
  if (rows.length === 0) return [];
  const hazards = routeHazards(result).flatMap((text) => paragraph(text, width, 2));
  for (let omitted = 0; omitted <= LEFT_OUT.length; omitted++) {
    const without = LEFT_OUT.slice(0, omitted);
    const shown = ROUTE_COLUMNS.map((title) => !without.includes(title));
    const [head = '', ...lines] = tableLines([ROUTE_COLUMNS, ...rows].map((cells) => cells.filter((_, i) => shown[i])));
    if ([head, ...lines].every((line) => columns(line) <= width)) return [c.dim(head), ...lines, ...hazards];
  }
  const described = rows.flatMap(([name = '', ...cells]) => {
    const parts = cells.map((text, index) => `${ROUTE_COLUMNS[index + 1] ?? ''} ${text}`);
    return paragraph(`${name}: ${parts.join('; ')}`, width, 2);
  });
  return [...described, ...hazards];
}

export function tableLines(rows: readonly (readonly string[])[], gap = '  '): string[] {
  const texts = rows.map((cells) => cells.map(printable));
  return alignedLines(texts, gap).map((line) => `  ${line}`);
}
