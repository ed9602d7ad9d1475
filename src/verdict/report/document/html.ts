import { CHECK_MARK, formatMark } from '../format.js';
import { escapeHtml, Markup, markup, NOTHING } from '../html/escape.js';
import { table } from '../html/parts.js';
import { STYLE } from '../html/style.js';
import { encodePath, isArray, partsOf } from './model.js';
import type { Block, Document, Limit, Measurement, Part, Span, Text } from './model.js';

/** The document as one page, without network or scripts. */
export function toHtml({ title, verdict, subject = '', headline, notes, blocks, style }: Document): string {
  const label = verdict ? inline({ text: verdict.label, style: 'badge', tone: verdict.tone }) : NOTHING;
  const body = markup`<header><p>${label}${inline(subject)}</p>
<h1>${bindUnits(headline)}</h1>${render(notes)}</header>
${partsOf(blocks, 'html').map((part) => renderPart(part, true))}`;
  return shell(title ?? headline, body, style);
}

/** Keeps each number on one line with its unit. */
function bindUnits(text: string): string {
  return text.replace(/(?<=\d) (?=(?:ms|s|min|h|%)(?!\p{L}))/gu, '\u00a0');
}

function render(block: Block): Markup {
  return markup`${partsOf(block, 'html').map((part) => renderPart(part))}`;
}

/** The content of a cell, an item or a row, whose first text needs no paragraph. */
function compact(block: Block): Markup {
  const [first = NOTHING, ...others] = partsOf(block, 'html');
  return markup`${first instanceof Markup || !('text' in first) ? renderPart(first) : inline(first)}${render(others)}`;
}

function renderPart(part: Part | Markup, isPanel = false): Markup {
  if (part instanceof Markup) return part;
  if ('text' in part) {
    if (part.style === 'alarm' || part.style === 'callout')
      return markup`<p class="cause ${part.tone ?? 'error'}"><span>${inline(part.text)}</span></p>\n`;
    return part.style === 'small'
      ? markup`<p class="legend">${inline(part.text)}</p>\n`
      : markup`<p>${inline(part)}</p>\n`;
  }
  if ('title' in part) {
    const [title, content] = [inline(part.title), render(part.blocks)];
    const id = part.id === undefined ? NOTHING : markup` id="${part.id}"`;
    // A browser opens `details` for a link to its content, but not for one to the element itself.
    if (part.foldedIn?.includes('html'))
      return isPanel
        ? markup`<details class="fold panel"><summary><h2>${title}</h2></summary><section${id}>${content}</section></details>\n`
        : markup`<details class="fold"><summary>${title}</summary><div${id}>${content}</div></details>\n`;
    if (!isPanel) return markup`<h3${id}>${title}</h3>${content}`;
    return markup`<section${id}><h2>${title}</h2>\n${content}</section>\n`;
  }
  if ('list' in part) {
    const items = part.list.map((item) => markup`<li>${compact(item)}</li>\n`);
    return part.isNumbered ? markup`<ol>${items}</ol>` : markup`<ul>${items}</ul>`;
  }
  if ('rows' in part)
    return markup`<dl class="rows">${part.rows.map(([label, value]) => markup`<dt>${label}</dt><dd>${compact(value)}</dd>\n`)}</dl>`;
  if ('code' in part) return markup`<pre>${new Markup(part.code.map(escapeHtml).join('\n'))}</pre>`;
  if ('cells' in part) {
    const rows = part.cells.map((row) => row.map(compact));
    return table(part.columns, rows, part.isCompact ? 'keep' : 'stack');
  }
  if ('limits' in part) return renderLimits(part.limits);
  if ('measurements' in part) return renderMeasurements(part.measurements);
  const cards = part.cards.map(
    ({ name, value, note, tone = '' }) =>
      markup`<div class="card ${tone}"><span>${name}</span><b>${bindUnits(value)}</b><span>${bindUnits(note)}</span></div>\n`,
  );
  return markup`<div class="cards">${cards}</div>\n`;
}

function renderMeasurements(measurements: readonly Measurement[]): Markup {
  const rows = measurements.map(
    ({ name, verdict, text, limit = '', terms = [] }) =>
      markup`<dt class="${verdict ?? 'soft'}">${formatMark(verdict)} ${name}</dt><dd>${bindUnits(text)} <span class="soft">${bindUnits(limit)}</span>${terms.map((term) => markup`<br>${bindUnits(term)}`)}</dd>\n`,
  );
  return markup`<dl class="measurements">${rows}</dl>\n`;
}

function renderLimits(limits: readonly Limit[]): Markup {
  const hasLinks = limits.some(({ links }) => links !== undefined);
  const rows = limits.map(({ name, verdict, expected, measured, reason, links = '' }) => {
    const value = verdict === 'pass' ? measured : markup`<b class="${verdict}">${measured}</b>`;
    return [
      markup`<b class="check ${verdict}">${CHECK_MARK[verdict]} ${name}</b>`,
      expected,
      markup`${value}${reason === undefined ? NOTHING : markup`<small>${reason}</small>`}`,
      ...(hasLinks ? [inline(links)] : []),
    ];
  });
  const columns = ['', 'expected', 'measured', ...(hasLinks ? [''] : [])].map((title) => ({ title }));
  return markup`<div class="limits">${table(columns, rows)}</div>\n`;
}

const ELEMENTS: Readonly<Record<NonNullable<Span['style']>, [tag: string, className?: string]>> = {
  code: ['code'],
  strong: ['b'],
  soft: ['span', 'soft'],
  small: ['small'],
  marked: ['mark'],
  verdict: ['b'],
  badge: ['span', 'verdict'],
  alarm: ['b', 'error'],
  callout: ['span'],
};

function inline(text: Text): Markup {
  if (typeof text === 'string') return markup`${text}`;
  if (isArray(text)) return markup`${text.map(inline)}`;
  const { style, tone, href, anchor } = text;
  const target = encodePath(href ?? '') + (anchor === undefined ? '' : `#${encodePath(anchor)}`);
  const content = target === '' ? inline(text.text) : markup`<a href="${target}">${inline(text.text)}</a>`;
  if (!style && !tone) return content;
  const [tag, className] = style ? ELEMENTS[style] : ['span'];
  const classes = [className, tone].filter(Boolean).join(' ');
  return markup`<${tag}${classes && markup` class="${classes}"`}>${content}</${tag}>`;
}

/** A whole page. Its policy allows neither network nor scripts. `style` is our own CSS, in addition to the base style. */
function shell(title: string, body: Markup, style = ''): string {
  return markup`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${title} – patroni-chaos</title><style>${new Markup(STYLE + style)}</style></head>
<body><main>
${body}
</main></body></html>
`.text;
}
