import pc from 'picocolors';
import { escapeReordering } from '../../../core/reordering.js';

export type Colors = ReturnType<typeof pc.createColors>;

/** Colours that the caller switches on or off, not the environment. */
export function colorsFor(color: boolean): Colors {
  return pc.createColors(color);
}

const ANSI = /\u001b\[[0-9;?]*[ -/]*[@-~]/g;
const CONTROL = /[\u0000-\u001f\u007f-\u009f]+/g;

/** Turns foreign text (log lines, error messages) into one line without control sequences. */
export function oneLine(text: string): string {
  return printable(text).trim();
}

/** As `oneLine`, but keeps spaces at both ends. */
export function printable(text: string): string {
  return escapeReordering(text.replace(ANSI, '').replace(CONTROL, ' '));
}

/** The characters of a text. A surrogate pair is one, so that cutting never splits it. */
function characters(text: string): string[] {
  return Array.from(text);
}

/** The width of a line in columns, without colour codes. */
export function columns(text: string): number {
  return characters(text.replace(ANSI, '')).length;
}

/**
 * Wraps text at spaces; a word longer than `width` is broken. With `unbroken` it is not, so that a path can be opened,
 * and each of those texts counts as one word.
 */
export function wrap(text: string, width: number, unbroken?: readonly string[]): string[] {
  const lines: string[] = [];
  let line = '';
  for (let word of wordsOf(oneLine(text), unbroken ?? [])) {
    if (line !== '' && columns(line) + 1 + columns(word) > width) {
      lines.push(line);
      line = '';
    }
    for (; !unbroken && columns(word) > width; word = characters(word).slice(width).join(''))
      lines.push(characters(word).slice(0, width).join(''));
    line = line === '' ? word : `${line} ${word}`;
  }
  if (line !== '' || lines.length === 0) lines.push(line);
  return lines;
}

const BEFORE_UNIT = /(?<=\d) (?=(ms|s|min)\b)/g;

function wordsOf(line: string, unbroken: readonly string[]): string[] {
  // `line` has no control characters, so one can stand in for the spaces that must stay.
  const joined = unbroken.reduce((text, one) => text.replaceAll(one, () => one.replaceAll(' ', '\0')), line);
  return joined
    .replace(BEFORE_UNIT, '\0')
    .split(/ +/)
    .map((word) => word.replaceAll('\0', ' '));
}

/** Wrapped text, with every line indented. */
export function paragraph(text: string, width: number, indent: number): string[] {
  return wrap(text, Math.max(1, width - indent)).map((line) => ' '.repeat(indent) + line);
}

/** Cuts text that does not fit and marks this with an ellipsis. */
export function clip(text: string, width: number): string {
  const all = characters(printable(text));
  if (all.length <= width) return all.join('');
  return width < 1 ? '' : `${all.slice(0, width - 1).join('')}…`;
}

/** Exactly `width` columns: cut, or padded on the right. */
export function cell(text: string, width: number): string {
  const cut = clip(text, width);
  return cut + ' '.repeat(Math.max(0, width - columns(cut)));
}

/** As `cell`, but padded on the left, for numbers. */
export function cellRight(text: string, width: number): string {
  const cut = clip(text, width);
  return ' '.repeat(Math.max(0, width - columns(cut))) + cut;
}

/** A table without a frame. Its cells are printed as they are, so they may have colours. */
export function alignedLines(rows: readonly (readonly string[])[], gap = '  '): string[] {
  const widths = (rows[0] ?? []).map((_, index) => Math.max(...rows.map((cells) => columns(cells[index] ?? ''))));
  const padded = (text: string, index: number): string => text + ' '.repeat((widths[index] ?? 0) - columns(text));
  return rows.map((cells) => cells.map(padded).join(gap).trimEnd());
}
