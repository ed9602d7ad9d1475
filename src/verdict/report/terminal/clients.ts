import type { RunResult } from '../../judge/run-result.js';
import { brokenClients, CLIENT_COLUMNS, clientCauses, clientFootnotes, clientRows } from '../clients.js';
import { tableLines } from './routes.js';
import { clip, columns, oneLine, paragraph, type Colors } from './text.js';

/** Of a broken client's last lines. The other reports have more. */
const SHOWN_LINES = 3;
/** With these, the usual table fits 80 columns. */
const SHORT_TITLES: Readonly<Record<string, string>> = { 'longest hang': 'hang', 'in doubt': 'doubt' };

/** The clients of a run, one a line, and the last lines of those that broke. */
export function clientLines(result: RunResult, width: number, c: Colors): string[] {
  return [
    ...clientTable(CLIENT_COLUMNS, clientRows(result), width, c),
    ...clientFootnotes(result).flatMap((note) => paragraph(note, width, 2).map((line) => c.dim(line))),
    ...clientCauses(result).flatMap((text) => paragraph(text, width, 2)),
    ...brokenClients(result).flatMap(({ title, lines }) => [
      ...paragraph(title, width, 2),
      ...lines.slice(-SHOWN_LINES).map((line) => c.dim(clip(`    ${oneLine(line)}`, width))),
    ]),
  ];
}

/** A table of clients. A narrow terminal gets shorter titles, and then loses the columns of counts that are all 0. */
export function clientTable(titles: readonly string[], rows: readonly string[][], width: number, c: Colors): string[] {
  if (rows.length === 0) return [];
  const short = [titles.map((title) => SHORT_TITLES[title] ?? title), ...rows];
  const telling = short.map((cells) => cells.filter((_, index) => rows.some((row) => row[index] !== '0')));
  const forms = [tableLines([titles, ...rows]), tableLines(short), tableLines(short, ' ')];
  const fitting = forms.find((lines) => lines.every((line) => columns(line) <= width));
  const [head = '', ...lines] = fitting ?? tableLines(telling, ' ').map((line) => clip(line, width));
  return [c.dim(head), ...lines];
}
