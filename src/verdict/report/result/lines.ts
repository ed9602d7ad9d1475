import { MANUAL_PAGE, resolveManual } from '../../../core/manual.js';
import { formatList } from '../../../core/words.js';
import { coded, type Block, type Row, type Text } from '../document/model.js';
import { columns, oneLine, wrap } from '../terminal/text.js';
import type { ResultContext } from './context.js';

/** The parts of a result's labelled lines. */

/** One label with a paragraph for each text. Without a text it is left out. */
export function label(name: string, ...texts: (string | false | null | undefined)[]): Row {
  return [name, texts.map((text) => (text ? coded(dropOwnWords(text)) : false))];
}

/** Rules and imports were written for the audit, whose reader knows what a twin is. */
function dropOwnWords(text: string): string {
  return text.replaceAll(/\btwin(?=\b(?!-| timeline))/g, 'test cluster');
}

/** Adds the lines that the text does not name itself. */
export function addLines(text: string, at: readonly string[] = []): string {
  const words = new Set(text.split(/[\s(),;]+/).map((word) => word.replace(/[.:]$/, '')));
  const lines = at.filter((line) => !words.has(line));
  return lines.length === 0 ? text : text.replace(/[.?]?$/, (end) => ` (${formatList(lines)})${end}`);
}

/** What a page shows in full, and a terminal leaves to the page. */
export function inReport(blocks: Block): Block {
  return { only: ['html', 'markdown'], blocks };
}

export function onScreen(blocks: Block): Block {
  return { only: ['terminal'], blocks };
}

/** Lines or a path, which are never broken, so that they can be copied. */
export function copyable(text: string): Block {
  const lines = text.split('\n');
  return lines.length > 1 ? { code: lines } : [onScreen({ code: lines }), inReport({ text, style: 'code' })];
}

/** A command. On a narrow screen it is broken with backslashes before an option, so it can still be pasted. */
export function command(text: string): Block {
  const draw = (width: number): string[] => {
    if (columns(text) <= width) return [oneLine(text)];
    // Within quotes, a backslash would become part of the argument.
    const unbroken = text.match(/(?:--[\w-]+ )?(?:'[^']*'|\\')+|--[\w-]+ (?!-)\S+/g) ?? [];
    const lines = wrap(text, width - 2, unbroken);
    return lines.map((line, index) => (index < lines.length - 1 ? `${line} \\` : line));
  };
  return [{ draw }, inReport({ text, style: 'code' })];
}

/** A text that names pages of the manual. A report may be published, so only a terminal has their paths in the package. */
export function linkManual(text: string, { packageFolder }: ResultContext): Block {
  const parts = text
    .split(MANUAL_PAGE)
    .map((part, index): Text => (index % 2 === 0 ? coded(part) : { text: part, style: 'code' }));
  return [onScreen(coded(resolveManual(text, packageFolder))), inReport({ text: parts })];
}

/** The first few of a list, each once: several known bugs have one title. The report has all. */
export function shorten(name: string, texts: readonly string[], most: number, inFull = texts): Row {
  const shown = [...new Set(texts)].slice(0, most);
  const more = texts.length > shown.length ? ' The report has more.' : '';
  const [, short] = label(name, ...shown.map((text, index) => (index === shown.length - 1 ? text + more : text)));
  return [name, [onScreen(short), inReport(label(name, ...inFull)[1])]];
}
