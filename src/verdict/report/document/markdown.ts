import type { Verdict } from '../../checks/result.js';
import { printable } from '../terminal/text.js';
import { encodePath, isArray, partsOf, plainText, strong, verdictMark } from './model.js';
import type { Block, Document, Part, Text } from './model.js';

/** Symbol of a verdict. */
const SIGN: Readonly<Record<Verdict, string>> = {
  pass: '✅',
  fail: '❌',
  inconclusive: '❔',
  skipped: '⏭️',
  error: '💥',
};

/** The document for a pull request or a ticket. */
export function toMarkdown({ verdict, subject = '', headline, notes, blocks }: Document): string {
  const title = [verdict ? [verdictMark(verdict.tone, verdict.label), ': '] : [], headline];
  return `## ${inline(title).trim()}\n\n${blocksToMarkdown([{ text: subject }, notes, blocks], 3)}\n`;
}

/** `level` is that of the outermost headings. */
export function blocksToMarkdown(block: Block, level: number): string {
  return partsOf(block, 'markdown')
    .map((part) => renderPart(part, level))
    .join('\n\n');
}

function renderPart(part: Part, level: number): string {
  if ('text' in part) return part.style === 'small' ? `<sub>${inline(part.text).trim()}</sub>` : paragraph(part);
  if ('title' in part) {
    const content = blocksToMarkdown(part.blocks, level + 1);
    if (part.foldedIn?.includes('markdown'))
      return `<details><summary>${escape(plainText(part.title))}</summary>\n\n${content}\n\n</details>`;
    return `${'#'.repeat(level)} ${inline(part.title).trim()}\n\n${content}`;
  }
  if ('list' in part) {
    const items = part.list.map((item, index) => {
      const start = part.isNumbered ? `${index + 1}. ` : '- ';
      const parts = partsOf(item, 'markdown').map((inner) => renderPart(inner, level));
      return start + parts.join('\n').replace(/\n(?=.)/g, `\n${' '.repeat(start.length)}`);
    });
    return items.join('\n');
  }
  if ('code' in part) {
    const text = part.code.map((line) => line.replace(/[^\t]+/g, printable)).join('\n');
    const fence = '`'.repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
    return `${fence}${part.language ?? ''}\n${text}\n${fence}`;
  }
  if ('rows' in part)
    return part.rows.map(([label, value]) => `- ${inline(strong(`${label}:`))} ${oneCell(value)}`).join('\n');
  if ('cells' in part) {
    const head = part.columns.map(({ title }) => escape(title));
    const rows = part.cells.map((row) => row.map(oneCell));
    return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
  }
  if ('limits' in part) {
    const cells = part.limits.map(({ verdict, name, expected, measured, reason }) => [
      SIGN[verdict],
      name,
      expected,
      [measured, reason],
    ]);
    return blocksToMarkdown({ columns: ['', 'check', 'expected', 'measured'], cells }, level);
  }
  if ('measurements' in part) {
    const cells = part.measurements.map(({ verdict, name, text, limit, terms = [] }) => [
      verdict ? SIGN[verdict] : '',
      name,
      [text, ...terms].map((line) => ({ text: line })),
      limit ?? '',
    ]);
    return blocksToMarkdown({ columns: ['', 'what', 'measured', 'limit'], cells }, level);
  }
  const cards = part.cards.map(({ name, value, note }) => ({
    text: [`${name}: `, strong(value), note && ` – ${note}`],
  }));
  return renderPart({ list: cards }, level);
}

/** A cell has to be one line. */
function oneCell(block: Block): string {
  const lines = partsOf(block, 'markdown').flatMap((part) => {
    if ('text' in part) return inline(part).trim();
    if ('rows' in part) return part.rows.map(([label, value]) => `${escape(label)} ${oneCell(value)}`);
    if ('title' in part) return `${inline(part.title)}: ${oneCell(part.blocks)}`;
    if ('code' in part) return `<pre>${part.code.map(keepIndent).join('<br>')}</pre>`;
    throw new TypeError('a cell can hold only text, code, rows and sections');
  });
  return lines.join('<br>');
}

function keepIndent(line: string): string {
  const text = line.trimStart();
  return ' '.repeat(line.length - text.length) + escape(text);
}

/** Its first characters must not begin a list or a rule. */
function paragraph(text: Text): string {
  return inline(text)
    .trim()
    .replace(/^[-+](?=[- ]|$)|(?<=^\d+)[.)](?= |$)/, entity);
}

function inline(text: Text): string {
  if (typeof text === 'string') return escape(text);
  if (isArray(text)) return text.map(inline).join('');
  const { style, tone, href, markdownHref = href } = text;
  const plain = printable(plainText(text));
  if (plain.trim() === '') return plain;
  // Markdown is also read as plain text, where a code span is easier on the eye than an element.
  if (style === 'code') return /[<>&|`]|^ | $/.test(plain) ? `<code>${inline(plain)}</code>` : `\`${plain}\``;
  const content = markdownHref == null ? inline(text.text) : `[${inline(text.text)}](${encodePath(markdownHref)})`;
  if (style === 'verdict' && tone) return `${SIGN[tone]} ${content}`;
  if (style === 'small' || style === 'badge') return `(${content})`;
  return style === 'strong' || style === 'marked' || style === 'alarm' ? `**${content.trim()}**` : content;
}

/** An underscore inside a word and a `#` that begins one mean nothing, and stay readable. A last `!` makes a link an image. */
const MARKUP = /[\\`*[\]|~]|(?<![\p{L}\d])_|_(?![\p{L}\d])|(?<!\S)#(?=#*(?!\S))|!$/gu;

/** An `@` within a name mentions nobody, and neither does one in code. */
const MENTION = /(?<![a-z\d])@\w[\w@-]*/gi;

/** One line, no markup, no table cell, no mention. */
function escape(text: string): string {
  return printable(text)
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/>/g, '&gt;')
    .replace(MARKUP, entity)
    .replace(MENTION, '<code>$&</code>');
}

function entity(character: string): string {
  return `&#${character.charCodeAt(0)};`;
}
