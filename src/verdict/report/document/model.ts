import type { CheckVerdict, Verdict } from '../../checks/result.js';
import { VERDICT_LABELS } from '../format.js';
import { Markup } from '../html/escape.js';
import type { Column } from '../html/parts.js';
import type { Colors } from '../terminal/text.js';

/** What a page says, apart from its form. Every string in it is plain text: only the renderers escape. */
export interface Document {
  /** For the browser's tab; by default the headline. */
  title?: string;
  verdict?: { label: string; tone: Verdict };
  /** Beside the verdict. */
  subject?: Text;
  headline: string;
  /** Right below the headline. */
  notes?: Block;
  blocks: Block;
  /** CSS in addition to the base style. */
  style?: string;
}

type Form = 'html' | 'markdown' | 'terminal';

export type Text = string | Span | readonly Text[];

/** Styled text. Among blocks it is a paragraph. */
export interface Span {
  text: Text;
  style?: 'code' | 'strong' | 'soft' | 'small' | 'marked' | 'verdict' | 'badge' | 'alarm' | 'callout' | undefined;
  /** The verdict whose colour it has. */
  tone?: Verdict | undefined;
  /** A relative path, not encoded. */
  href?: string | undefined;
  /** Where Markdown links to instead; null for no link. */
  markdownHref?: string | null;
  /** The id of a place on the same page. Only HTML links to it. */
  anchor?: string | undefined;
}

export interface Section {
  title: Text;
  blocks: Block;
  id?: string;
  /** The forms that show it on request only. A terminal leaves it out. */
  foldedIn?: readonly Form[];
}

export interface Card {
  name: string;
  value: string;
  note: string;
  tone?: Verdict | undefined;
}

/** A limit beside its measurement. Every form shows the missed ones first, then the undecided ones. */
export interface Limit {
  name: string;
  verdict: CheckVerdict;
  expected: string;
  measured: string;
  /** Why it was missed or is undecided. */
  reason?: string | undefined;
  /** Links to the evidence, which only HTML shows. */
  links?: Text | undefined;
}

/** A measurement of a result. Without a verdict, nothing has limited it. */
export interface Measurement {
  name: string;
  verdict?: CheckVerdict | undefined;
  text: string;
  /** With its label: "limit 30 s". */
  limit?: string | undefined;
  /** The terms of a calculated figure, each on lines of its own: "+ 0.9 s if …". */
  terms?: readonly string[] | undefined;
}

/** A figure of characters, which only a terminal shows. */
export interface Drawing {
  draw: (width: number, colors: Colors) => string[];
}

export type Row = readonly [label: string, value: Block];

type Content =
  | Span
  | Section
  | { list: readonly Block[]; isNumbered?: boolean }
  | { rows: readonly Row[] }
  | { code: readonly string[]; language?: string }
  | { cards: readonly Card[] }
  | { measurements: readonly Measurement[] }
  | { limits: readonly Limit[] };

/** A column whose cells are all `false`, or only for other forms, is left out. */
export interface Table<Head = string | Column> {
  columns: readonly Head[];
  cells: readonly (readonly Block[])[];
  /** It stays a table on a phone, where other tables show each row as a block. */
  isCompact?: boolean;
}

/** `Markup` is a figure, which only HTML shows. Whatever is empty is left out, and so is a section with nothing else. */
export type Block =
  | Content
  | Table
  | Markup
  | Drawing
  | { only: readonly Form[]; blocks: Block }
  | string
  | false
  | undefined
  | readonly Block[];

export type Part = Content | Table<Column>;

/** What a form shows of a block, in order. */
export function partsOf(block: Block, form: 'html'): (Part | Markup)[];
export function partsOf(block: Block, form: 'terminal'): (Part | Drawing)[];
export function partsOf(block: Block, form: 'markdown'): Part[];
export function partsOf(block: Block, form: Form): (Part | Markup | Drawing)[] {
  return shownIn(form, block);
}

const MISSED_FIRST: readonly CheckVerdict[] = ['fail', 'inconclusive', 'pass'];

function shownIn(form: Form, block: Block): (Part | Markup | Drawing)[] {
  const isShown = (inner: Block): boolean => shownIn(form, inner).length > 0;
  if (!block) return [];
  if (typeof block === 'string') return [{ text: block }];
  if (block instanceof Markup) return form === 'html' && block.text !== '' ? [block] : [];
  if (isArray(block)) return block.flatMap((inner) => shownIn(form, inner));
  if ('only' in block) return block.only.includes(form) ? shownIn(form, block.blocks) : [];
  if ('draw' in block) return form === 'terminal' ? [block] : [];
  if ('text' in block) return plainText(block) === '' ? [] : [block];
  if ('title' in block) return isShown(block.blocks) ? [block] : [];
  if ('cells' in block) return block.cells.length > 0 ? [withoutUnused(block, form)] : [];
  if ('limits' in block) {
    const limits = block.limits.toSorted((a, b) => MISSED_FIRST.indexOf(a.verdict) - MISSED_FIRST.indexOf(b.verdict));
    return limits.length > 0 ? [{ limits }] : [];
  }
  if ('measurements' in block) return block.measurements.length > 0 ? [block] : [];
  if ('rows' in block) {
    const rows = block.rows.filter(([, value]) => isShown(value));
    return rows.length > 0 ? [{ rows }] : [];
  }
  return ('list' in block ? block.list : 'code' in block ? block.code : block.cards).length > 0 ? [block] : [];
}

function withoutUnused({ columns, cells, ...others }: Table, form: Form): Table<Column> {
  const isAbsent = (cell: Block): boolean =>
    typeof cell === 'object' && 'only' in cell ? !cell.only.includes(form) : cell === false;
  const isUsed = (_cell: unknown, index: number): boolean => cells.some((row) => !isAbsent(row[index]));
  return {
    ...others,
    columns: columns.filter(isUsed).map((column) => (typeof column === 'string' ? { title: column } : column)),
    cells: cells.map((row) => row.filter(isUsed)),
  };
}

/** `Array.isArray` does not narrow a readonly array. */
export function isArray(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

export function plainText(text: Text): string {
  if (typeof text === 'string') return text;
  if (isArray(text)) return text.map(plainText).join('');
  return text.style === 'badge' ? `(${plainText(text.text)})` : plainText(text.text);
}

/** Our own sentences mark code with backticks. One without a partner stays text. */
export function coded(text = ''): Span {
  return {
    text: text.split(/`([^`]*)`/).map((part, index) => (index % 2 === 1 ? { text: part, style: 'code' } : part)),
  };
}

/** What only the page shows. */
export function onPage(blocks: Block): Block {
  return { only: ['html'], blocks };
}

/** A section that a page and Markdown show on request only. */
export function fold(section: Section): Section {
  return { ...section, foldedIn: ['html', 'markdown', ...(section.foldedIn ?? [])] };
}

/** The sections among these blocks open on a click, on a link to them, and in print. Other forms stay as they are. */
export function foldOnPage(...blocks: Block[]): Block[] {
  return blocks.map((block) => {
    if (isArray(block)) return foldOnPage(...block);
    const isSection = typeof block === 'object' && 'title' in block;
    return isSection ? { ...block, foldedIn: ['html', ...(block.foldedIn ?? [])] } : block;
  });
}

export function strong(text: Text, tone?: Verdict): Span {
  return { text, style: 'strong', tone };
}

export function soft(text: Text): Span {
  return { text, style: 'soft' };
}

export function small(text: Text): Span {
  return { text, style: 'small' };
}

/** Explains a table. A terminal has no room for it. */
export function footnote(text: Text): Block {
  return { only: ['html', 'markdown'], blocks: small(text) };
}

export function verdictMark(tone: Verdict, text: Text = VERDICT_LABELS[tone]): Span {
  return { text, style: 'verdict', tone };
}

/** Right-aligned columns. */
export function numbers(...titles: string[]): Column[] {
  return titles.map((title) => ({ title, number: true }));
}

/** A path as the address of a link. A parenthesis would end a link in Markdown. */
export function encodePath(path: string): string {
  const wellFormed = path.replace(/\p{Surrogate}/gu, '\ufffd');
  return encodeURIComponent(wellFormed).replaceAll('%2F', '/').replaceAll('(', '%28').replaceAll(')', '%29');
}
