import { CST, isNode, isScalar, Lexer, visit, type Document, type Node } from 'yaml';
import type { Excess } from '../../../core/yaml/limits.js';

/** What PyYAML's safe_load refuses although it is valid YAML. No message quotes the text, which may be a password. */

/** PyYAML's Reader.NON_PRINTABLE. */
const NOT_PRINTABLE = /[^\t\n\r -~\u0085\u00a0-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u;
const TAB = 'expected a space, got a tab, which Patroni accepts only in quotes and comments';
const DATE =
  /^(\d{4})-(?:(\d\d)-(\d\d)$|(\d\d?)-(\d\d?)(?:[Tt]| +)(\d\d?):(\d\d):(\d\d)(?:\.\d*)?(?: *(?:Z|[-+]\d\d?(?::\d\d)?))?$)/;

/** The tags of scalars that SafeConstructor knows, each with the texts that it converts. */
const SCALAR_TAGS: Readonly<Record<string, RegExp>> = {
  str: /^/,
  null: /^/,
  binary: /^/,
  timestamp: DATE,
  bool: /^(yes|no|true|false|on|off)$/i,
  int: /^[-+]?(0b[01_]+|0x[\da-fA-F_]+|0[0-7_]*|[1-9][\d_]*(:\d+)*)$/,
  float: /^[-+]?(\.inf|\.nan|inf|nan|(\d[\d_:]*\.?|\.\d)[\d_]*(e[-+]?\d+)?)$/i,
};
const COLLECTION_TAGS = /^tag:yaml\.org,2002:(map|seq|set|omap|pairs)$/;

/** Returns each place of a text at which Patroni's loader fails. */
export function listRefusals(text: string, document: Document): Excess[] {
  const character = NOT_PRINTABLE.exec(text);
  if (character)
    return [{ offset: character.index, message: 'expected a printable character, got a control character' }];
  const refusals = listBadTokens(text);
  visit(document, {
    Pair: (_index, { key }) => {
      const offset = isNode(key) ? findStrayColon(text, key) : undefined;
      if (offset !== undefined) refusals.push({ offset, message: 'expected a key before : on the same line' });
    },
    Node: (key, node) => {
      const message = explainBadTag(node) ?? explainBadPlain(node, key === 'key');
      if (message !== undefined) refusals.push({ offset: node.range?.[0] ?? 0, message });
    },
  });
  return refusals;
}

function listBadTokens(text: string): Excess[] {
  const refusals: Excess[] = [];
  const anchors = new Set<string>();
  let [offset, flowDepth, previous, isInBlockHeader] = [0, 0, '', false];
  const refuse = (index: number, message: string): void => {
    if (index >= 0) refusals.push({ offset: offset + index, message });
  };
  for (const token of new Lexer().lex(text)) {
    const isText = previous === CST.SCALAR;
    const type = isText ? (isInBlockHeader ? 'block-text' : 'plain') : CST.tokenType(token);
    previous = isText ? '' : token;
    if (!isText && [CST.DOCUMENT, CST.FLOW_END, CST.SCALAR].includes(token)) continue;
    if (type === 'space' || type === 'plain' || type === 'directive-line') refuse(token.indexOf('\t'), TAB);
    if (type === 'plain' && flowDepth > 0)
      refuse(token.search(/^:|(?<!^)\?/), 'expected quotes around a text with ? or : in brackets');
    // PyYAML reads `&name:` as an empty key. That is refused too, since we would read another structure.
    if (type === 'anchor' || type === 'alias')
      refuse(
        token.search(/(?<!^)[^\w-]/),
        'expected only letters, digits, - and _ in the name of an anchor, or quotes',
      );
    if (type === 'anchor' && anchors.has(token)) refuse(0, 'expected a new name for this anchor, got an earlier one');
    if (type === 'block-scalar-header' || type === 'tag')
      refuse(/\S/.test(text[offset + token.length] ?? '') ? token.length : -1, 'expected a space here, or quotes');
    if (type === 'anchor') anchors.add(token);
    if (isText || type === 'block-scalar-header') isInBlockHeader = !isText;
    flowDepth += Number(type === 'flow-map-start' || type === 'flow-seq-start');
    flowDepth -= Number(type === 'flow-map-end' || type === 'flow-seq-end');
    offset += token.length;
  }
  return refusals;
}

/** Unless a key begins with `?`, PyYAML needs all of it on the line of its colon. */
function findStrayColon(text: string, { range, anchor, tag }: Node): number | undefined {
  const [start = 0, end = 0] = range ?? [];
  const gap = /^(?:\s|#.*\n)*(?=:)/.exec(text.slice(end))?.[0];
  if (gap === undefined || /(^|[\s,[{])\?$/.test(text.slice(0, start).trimEnd().slice(-2))) return undefined;
  const isEmpty = start === end && (anchor ?? tag) === undefined;
  return isEmpty || (text.slice(start, end) + gap).includes('\n') ? end + gap.length : undefined;
}

function explainBadTag(node: Node): string | undefined {
  const { tag = '!' } = node;
  if (tag === '!') return undefined;
  const converts = SCALAR_TAGS[tag.replace('tag:yaml.org,2002:', '')];
  const isKnown = isScalar(node) ? converts?.test(node.source ?? '') : COLLECTION_TAGS.test(tag);
  return isKnown ? undefined : 'expected quotes, or a tag of YAML itself that fits its value, got another word after !';
}

/** Texts without quotes that PyYAML takes for a type, and then fails to convert. */
function explainBadPlain(node: Node, isKey: boolean): string | undefined {
  if (!isScalar(node) || node.type !== 'PLAIN' || node.tag !== undefined) return undefined;
  const text = node.source ?? '';
  if (!isKey && (text === '=' || text === '<<')) return `expected quotes around ${text}`;
  if (/^[-+]?0[bx]_+$/.test(text)) return 'expected quotes around a text that begins like a number';
  return isImpossibleDate(text) ? 'expected quotes around a text that looks like a date, but is none' : undefined;
}

function isImpossibleDate(text: string): boolean {
  const [year, month = 1, day = 1, hour = 0, minute = 0, second = 0] = (DATE.exec(text) ?? [])
    .slice(1)
    .filter(Boolean)
    .map(Number);
  if (year === undefined) return false;
  const date = new Date(Date.UTC(year, month - 1, day));
  return year === 0 || date.getUTCMonth() !== month - 1 || hour > 23 || minute > 59 || second > 59;
}
