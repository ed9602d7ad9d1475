import { markup, NOTHING, type Markup } from './escape.js';

type Cell = Markup | string;

export interface Column {
  title: string;
  /** Right-aligned, with digits below digits. */
  number?: boolean;
  /** Never wrapped, for example the name of a source. */
  whole?: boolean;
  /** The title on a narrow terminal. */
  shortTitle?: string;
  /** A narrow terminal does without the column; the lowest rank goes first. */
  omitRank?: number;
}

/** A table. On a narrow screen `stack` shows each row as a block, with the column's title at every cell. */
export function table(columns: readonly Column[], rows: readonly Cell[][], narrow: 'stack' | 'keep' = 'stack'): Markup {
  if (rows.length === 0) return NOTHING;
  const className = (index: number) =>
    columns[index]?.number === true ? 'n' : columns[index]?.whole === true ? 'w' : '';
  const cell = (content: Cell, index: number) => {
    const title = columns[index]?.title ?? '';
    return markup`<td class="${className(index)}"${
      title === ''
        ? NOTHING
        : markup`
data-l="${title}"`
    }>${content}</td>`;
  };
  const row = (cells: readonly Cell[]) => markup`<tr>${cells.map(cell)}</tr>\n`;
  const head = columns.map(({ title }, index) => markup`<th class="${className(index)}">${title}</th>`);
  return markup`<table class="${narrow}"><thead><tr>${head}</tr></thead><tbody>
${rows.map(row)}</tbody></table>`;
}

/**
 * A picture with its name to the left. With `tip`, its contents as text, keyboard and touch can focus it: they cannot
 * hover.
 */
export function laneRow(name: Cell, picture: Markup, tip: readonly string[] = []): Markup {
  const cell =
    tip.length === 0
      ? markup`<div class="cell">${picture}</div>`
      : markup`<div class="cell" tabindex="0">${picture}<div
class="tip">${tip.map((line) => markup`<span>${line}</span>`)}</div></div>`;
  return markup`<div class="name">${name}</div>${cell}
`;
}
