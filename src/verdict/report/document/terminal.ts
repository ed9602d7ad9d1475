import { checkLines, measurementLines } from '../terminal/checks.js';
import type { Column } from '../html/parts.js';
import {
  cell,
  colorsFor,
  columns,
  printable,
  wrap,
  type Colors,
  alignedLines,
  columns as measure,
  oneLine,
  paragraph,
} from '../terminal/text.js';
import { partsOf, plainText, type Block, type Drawing, type Part, type Span } from './model.js';

export interface Screen {
  width: number;
  color: boolean;
  /** As for `wrap`. */
  unbroken?: readonly string[] | undefined;
}

/** The lines of a block. A paragraph has one style and no links. Code is never wrapped, so that it can be copied. */
export function toLines(block: Block, screen: Screen): string[] {
  return partsOf(block, 'terminal').flatMap((part) => renderPart(part, screen));
}

/** Groups of lines, with an empty line between them. */
export function joinGroups(groups: readonly (readonly string[])[]): string {
  return `${groups.flatMap((lines) => (lines.length > 0 ? lines.join('\n') : [])).join('\n\n')}\n`;
}

/** So that the values of most rows on a screen begin in the same column. */
const LEAST_LABEL = 7;

/** The parts that indent themselves. */
const INDENTED = ['cells', 'limits', 'measurements', 'draw', 'cards'];
/** The least room for a card's note beside its value. */
const LEAST_NOTE = 20;

function renderPart(part: Part | Drawing, screen: Screen): string[] {
  const c = colorsFor(screen.color);
  const hanging = (start: string, block: Block): string[] =>
    toLines(block, { ...screen, width: Math.max(1, screen.width - columns(start)) }).map((line, index) =>
      ((index === 0 ? start : ' '.repeat(columns(start))) + line).trimEnd(),
    );
  if ('draw' in part) return part.draw(screen.width, c);
  if ('limits' in part) return checkLines(part.limits, screen.width, c);
  if ('measurements' in part) return measurementLines(part.measurements, screen.width, c);
  if ('text' in part) return wrap(plainText(part), screen.width, screen.unbroken).map((line) => paint(line, part, c));
  if ('title' in part) {
    if (part.foldedIn?.includes('terminal')) return [];
    const content = partsOf(part.blocks, 'terminal').flatMap((inner) =>
      INDENTED.some((key) => key in inner) ? renderPart(inner, screen) : hanging('  ', inner),
    );
    return content.length === 0 ? [] : [...toLines({ text: part.title }, screen).map(c.bold), ...content];
  }
  if ('list' in part)
    return part.list.flatMap((item, index) => hanging(part.isNumbered ? `${index + 1}. ` : '- ', item));
  if ('code' in part) return part.code.map(printable);
  if ('rows' in part) {
    const longest = Math.max(LEAST_LABEL, ...part.rows.map(([label]) => columns(label)));
    return part.rows.flatMap(([label, value]) => hanging(c.dim(cell(label, longest + 2)), value));
  }
  if ('cells' in part) {
    const rows = part.cells.map((row) => row.map((one) => toLines(one, { width: Infinity, color: false }).join(' ')));
    return tableLines(part.columns, rows, screen.width, c);
  }
  const longest = (key: 'name' | 'value'): number => Math.max(...part.cards.map((card) => columns(card[key]))) + 2;
  if (screen.width - 2 - longest('name') - longest('value') < LEAST_NOTE)
    return part.cards.flatMap(({ name, value, note, tone }) =>
      hanging('  ', { text: `${name}: ${value}${note && ` – ${note}`}`, tone }),
    );
  return part.cards.flatMap(({ name, value, note, tone }) =>
    hanging(paint(`  ${cell(name, longest('name'))}${cell(value, longest('value'))}`, { tone }, c), note || ' '),
  );
}

function paint(line: string, { style, tone }: Omit<Span, 'text'>, c: Colors): string {
  const colored = tone
    ? { pass: c.green, fail: c.red, error: c.red, inconclusive: c.yellow, skipped: c.yellow }[tone](line)
    : line;
  return style === 'soft' || style === 'small'
    ? c.dim(colored)
    : style && style !== 'callout'
      ? c.bold(colored)
      : colored;
}

/**
 * A table in `width` columns. A narrow terminal gets shorter titles, then loses the counts that are all 0 and the
 * columns that are least needed. If that is not enough, each row is a paragraph.
 */
function tableLines(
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
