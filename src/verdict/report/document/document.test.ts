import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { markup } from '../html/escape.js';
import { oneLine } from '../terminal/text.js';
import { toHtml } from './html.js';
import { blocksToMarkdown, toMarkdown } from './markdown.js';
import { small, strong, type Block, type Document } from './model.js';
import { toLines } from './terminal.js';

const PIECES = '<script> </pre> <!-- &amp; " \' ` ``` * _ __ ~~ | \\ [ ]( ) ! # - + 1. 2) > @me a é 😀'.split(' ');
const foreign = fc
  .array(fc.oneof(fc.constantFrom(...PIECES, ' ', '    ', '\n', '\r', '\t', '\u001b[2J'), fc.string({ maxLength: 2 })))
  .map((pieces) => pieces.join(''))
  .filter((text) => oneLine(text) !== '');
const forAll = (holds: (text: string) => void) => fc.assert(fc.property(foreign, holds), { seed: 1, numRuns: 300 });

/** Has the text in every place but code. */
const documentOf = (text: string): Document => ({
  subject: text,
  headline: text,
  notes: { text, style: 'alarm' },
  blocks: [
    { cards: [{ name: text, value: text, note: text }] },
    { limits: [{ name: text, verdict: 'fail', expected: text, measured: text, reason: text }] },
    { title: text, blocks: [text, strong(text), small(text), { list: [text] }, { rows: [[text, text]] }] },
    { title: text, foldedIn: ['html', 'markdown'], blocks: { columns: [text], cells: [[[text, text]]] } },
  ],
});

const QUOTED_MENTION = /<code>(@[\w@-]+)<\/code>/g;
const NAMED = { amp: '&', lt: '<', gt: '>', quot: '"' } as Record<string, string>;
const decoded = (text: string) =>
  text.replace(/&(#?\w+);/g, (_all, name: string) => NAMED[name] ?? String.fromCharCode(Number(name.slice(1))));

describe("a user's text", () => {
  it('adds no element and no attribute to HTML, and reads the same', async () => {
    const html = (text: string) => {
      const page = documentOf(text);
      return toHtml({ ...page, blocks: [page.blocks, { code: [text] }, { text, href: text }] });
    };
    const tags = (text: string) =>
      html(text)
        .replace(/="[^"<>]*"/g, '')
        .match(/<[^>]*>/g);
    await forAll((text) => {
      expect(tags(text)).toEqual(tags('x'));
      expect(decoded(/<h1>(.*)<\/h1>/s.exec(html(text))?.[1] ?? '').trim()).toBe(oneLine(text));
    });
  });

  it('adds no line, cell, emphasis, link or element to Markdown', async () => {
    const syntax = (text: string) =>
      toMarkdown(documentOf(text))
        .replace(QUOTED_MENTION, '')
        .replace(/[^\n|*~`[\]<>\\]/g, '');
    await forAll((text) => {
      expect(syntax(text)).toBe(syntax('x'));
    });
  });

  it('begins no heading, list or rule in Markdown, mentions nobody, and reads the same', async () => {
    await forAll((text) => {
      const paragraph = blocksToMarkdown(text, 1);
      expect(paragraph).not.toMatch(/^(#+|[-+]|\d+[.)])( |$)|^--|^ |(^|[ ;])_|_( |$)/);
      expect(paragraph.replace(QUOTED_MENTION, ' ')).not.toMatch(/(?<![a-z\d])@\w/i);
      expect(blocksToMarkdown({ text: [text, { text: 'link', href: 'a' }] }, 1)).not.toContain('![');
      expect(decoded(paragraph.replace(QUOTED_MENTION, '$1'))).toBe(oneLine(text));
    });
  });

  it('can be copied from Markdown where it is a name', () => {
    expect(blocksToMarkdown('Restart patroni@17-main.service.', 1)).toBe('Restart patroni@17-main.service.');
  });

  it('ends neither a fence, nor a code span, nor a link', async () => {
    await forAll((text) => {
      const [fence = '', line, end, ...more] = blocksToMarkdown({ code: [text] }, 1).split('\n');
      expect([end, more, line?.includes(fence)]).toEqual([fence, [], false]);
      expect(blocksToMarkdown({ text, style: 'code' }, 1).replace(QUOTED_MENTION, '$1')).toMatch(
        /^`[^`|\n]+`$|^<code>[^`|<\n]+<\/code>$/,
      );
      expect(blocksToMarkdown({ text, href: text }, 1)).toMatch(/^\[[^[\]]+\]\([^\s():]+\)$/);
    });
  });

  it('has no control character on a terminal, and fits it', async () => {
    await forAll((text) => {
      for (const line of toLines(documentOf(text).blocks, { width: 200, color: false }))
        expect(line).toMatch(/^\P{Cc}{0,200}$/u);
    });
  });
});

it('leaves out what is empty, a column without cells, and a section with only a figure where there is none', () => {
  const blocks: Block = [
    { title: 'empty', blocks: ['', { list: [] }, { rows: [['a', '']] }, { columns: ['b'], cells: [] }, { code: [] }] },
    { title: 'figure', blocks: markup`<svg></svg>` },
    { columns: ['unused', 'used'], cells: [[false, 'loop_wait']] },
  ];
  expect(blocksToMarkdown(blocks, 1)).toBe('| used |\n| --- |\n| loop_wait |');
  expect(toHtml({ headline: '', blocks }).match(/<h2>.*<\/h2>/g)).toEqual(['<h2>figure</h2>']);
});

it('wraps text on a terminal beside its label, never code, and leaves out what is folded', () => {
  const blocks: Block = [
    { isNumbered: true, list: [[{ rows: [['Cost', 'one two three']] }, { code: ['a command that is long'] }]] },
    { title: 'folded', foldedIn: ['terminal'], blocks: 'text' },
  ];
  expect(toLines(blocks, { width: 20, color: false })).toEqual([
    '1. Cost     one two',
    '            three',
    '   a command that is long',
  ]);
});

it('shows each limit beside its measurement in every form, the missed ones first', () => {
  const limits = (['pass', 'inconclusive', 'fail'] as const).map((verdict) => ({
    name: `is-${verdict}`,
    verdict,
    expected: '15s',
    measured: '22 s',
  }));
  const forms = [
    toHtml({ headline: '', blocks: { limits } }),
    blocksToMarkdown({ limits }, 1),
    toLines({ limits }, { width: 80, color: false }).join('\n'),
  ];
  for (const text of forms) expect(text).toMatch(/is-fail.*15s.*22 s.*is-inconclusive.*is-pass/s);
});

it('keeps the lines and the indentation of code in a row', () => {
  const markdown = blocksToMarkdown({ rows: [['Answer', { code: ['cluster:', '  writes: <leader>'] }]] });
  expect(markdown).toContain('<pre>cluster:<br>  writes: &lt;leader&gt;</pre>');
});
