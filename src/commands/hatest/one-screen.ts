import { wrap } from '../../verdict/report/terminal/text.js';

export const WIDTH = 80;
/** Of 24 lines, the version takes one and the prompt another. */
const HEIGHT = 22;

/**
 * Joins the lines that `draw` makes of as many of `count` items as fit one screen, but of at least one. A long line is
 * wrapped.
 */
export function fitScreen(count: number, draw: (shown: number) => string[]): string {
  const format = (shown: number): string[] => draw(shown).flatMap(wrapIndented);
  let shown = Math.min(count, HEIGHT);
  while (shown > 1 && format(shown).length > HEIGHT) shown -= 1;
  return `${format(shown).join('\n')}\n`;
}

/** Returns the `count` longest items, in their own order. */
export function pickLongest<Item>(items: readonly Item[], count: number, measure: (item: Item) => number): Item[] {
  const longest = new Set(items.toSorted((a, b) => measure(b) - measure(a)).slice(0, count));
  return items.filter((item) => longest.has(item));
}

/** The line below a list that lacks its shorter items. */
export function describeOmitted(count: number): string[] {
  return count > 0 ? [`  and ${count} shorter; --json lists all`] : [];
}

/** A line of a list goes on below its text, past its name. */
function wrapIndented(line: string): string[] {
  if (line.length <= WIDTH) return [line];
  const [head = ''] = /^ +\S+ {2,}/.exec(line) ?? [];
  const indent = ' '.repeat(head.length || 2);
  return wrap(line.slice(head.length), WIDTH - indent.length).map(
    (part, index) => (index === 0 ? head : indent) + part,
  );
}
