import type { Column } from '../html/parts.js';
import { alignedLines, columns as measure, oneLine, paragraph, type Colors } from './text.js';

/**
 * A table in `width` columns. A narrow terminal gets shorter titles, then loses the counts that are all 0 and the
 * columns that are least needed. If that is not enough, each row is a paragraph.
 */
export function tableLines(
  columns: readonly Column[],
  rows: readonly (readonly string[])[],
  width: number,
  c: Colors,
): string[] {
  const whole = [columns.map(({ title }) => oneLine(title)), ...rows];
  const short = [columns.map(({ title, shortTitle = title }) => oneLine(shortTitle)), ...rows];
  const keep = (isKept: (column: Column, index: number) => boolean): string[][] =>
    short.map((cells) => cells.filter((_, index) => isKept(columns[index] ?? { title: '' }, index)));
  const ranks = columns.flatMap(({ omitRank }) => omitRank ?? []).sort((a, b) => a - b);
  const forms = [
    alignedLines(whole),
    alignedLines(short),
    ...ranks.map((rank) => alignedLines(keep(({ omitRank = Infinity }) => omitRank > rank))),
    alignedLines(short, ' '),
    alignedLines(
      keep((_, index) => rows.some((row) => row[index] !== '0')),
      ' ',
    ),
  ];
  // A narrow screen breaks the lines of a last column that has to stay whole.
  const fitting = columns.at(-1)?.whole
    ? alignedLines(whole, ' ')
    : forms.find((lines) => lines.every((line) => measure(line) <= width - 2));
  if (fitting) return fitting.map((line, index) => (index === 0 ? c.dim(`  ${line}`) : `  ${line}`));
  return rows.flatMap(([name = '', ...cells]) => {
    const values = cells.flatMap((text, index) => (text === '' ? [] : `${columns[index + 1]?.title} ${text}`.trim()));
    return paragraph(`${name}: ${values.join('; ')}`, width, 2);
  });
}
