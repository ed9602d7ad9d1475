import { CST, isCollection, isScalar, Lexer, parseDocument, visit, type Document } from 'yaml';
import { excessOfText } from '../../../core/yaml/limits.js';

/** Each costs a parse of the whole text. */
const MAX_REPAIRS = 16;
const MAX_INDENT = 80;

/**
 * Parses a text whose further lines in quotes or brackets may have any indentation, as PyYAML allows and YAML does not.
 * The returned text has them indented. If that does not mend it, the errors are those of the written text.
 */
export function parseLoosely(written: string): { text: string; document: Document } {
  const first = parse(written);
  let now = first;
  for (let repairs = 0; repairs < MAX_REPAIRS && now.document.errors.length > 0; repairs++) {
    const text = indented(now.text, now.document);
    if (text === now.text || excessOfText(text)) break;
    now = parse(text);
  }
  return now.document.errors.length === 0 ? now : first;
}

function parse(text: string): { text: string; document: Document } {
  const document = parseDocument(text, { schema: 'failsafe', uniqueKeys: false, prettyErrors: false });
  // PyYAML needs no space between a closing quote and a comment.
  document.errors = document.errors.filter(({ message }) => !message.startsWith('Comments must be separated'));
  return { text, document };
}

/** Indents the last value in quotes or brackets that begins before the first error. */
function indented(text: string, document: Document): string {
  let start = text.length;
  visit(document, (_key, node) => {
    if (!((isCollection(node) && node.flow) || (isScalar(node) && node.type?.startsWith('QUOTE')))) return undefined;
    if (node.range && node.range[0] < (document.errors[0]?.pos[0] ?? 0)) start = node.range[0];
    return visit.SKIP;
  });
  const value = firstValue(text.slice(start));
  const indent = ' '.repeat(Math.min(MAX_INDENT, start - text.lastIndexOf('\n', start)));
  return text.slice(0, start) + value.replaceAll(/\n *(?=.)/g, `\n${indent}`) + text.slice(start + value.length);
}

/** At the top of a document, the lexer asks for no indentation. */
function firstValue(text: string): string {
  let value = '';
  let depth = 0;
  for (const token of new Lexer().lex(text)) {
    if (token === CST.DOCUMENT || token === CST.SCALAR) continue;
    value += token;
    depth += Number(/^[[{]$/.test(token)) - Number(/^[\]}]$/.test(token));
    if (depth === 0) return value;
  }
  return '';
}
