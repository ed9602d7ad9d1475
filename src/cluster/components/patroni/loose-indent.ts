import { CST, isCollection, isScalar, Lexer, visit, type YAMLError } from 'yaml';
import { parseText, type ParsedText } from '../../../core/yaml/parse.js';

/** Each costs a parse of the whole text. */
const MAX_REPAIRS = 16;
const MAX_INDENT = 80;

interface Parsed extends ParsedText {
  text: string;
  /** Those of the document that PyYAML has too. */
  errors: YAMLError[];
}

/**
 * Parses a text whose further lines in quotes or brackets may have any indentation, as PyYAML allows and YAML does not.
 * The returned text has them indented. If that does not mend it, the errors are those of the written text.
 */
export function parseLoosely(written: string): Parsed {
  const first = parse(written);
  let now = first;
  for (let repairs = 0; repairs < MAX_REPAIRS && now.errors.length > 0; repairs++) {
    const text = indented(now);
    if (text === now.text) break;
    now = parse(text);
  }
  return now.errors.length === 0 && !now.excess ? now : first;
}

function parse(text: string): Parsed {
  const parsed = parseText(text, { schema: 'failsafe', uniqueKeys: false });
  // PyYAML needs no space between a closing quote and a comment.
  const errors = parsed.document.errors.filter(({ message }) => !message.startsWith('Comments must be separated'));
  return { ...parsed, text, errors };
}

/** Indents the last value in quotes or brackets that begins before the first error. */
function indented({ text, document, errors }: Parsed): string {
  const errorAt = errors[0]?.pos[0] ?? 0;
  // PyYAML also takes the | or > of a value from the next line, at the indentation of its key.
  const isBelowKey = /(?:^|\n)( *)\S.*: *\n\1$/.test(text.slice(0, errorAt));
  if (/^[|>][-+\d]*\s/.test(text.slice(errorAt)) && isBelowKey)
    return `${text.slice(0, errorAt)} ${text.slice(errorAt)}`;
  let start = text.length;
  visit(document, (_key, node) => {
    if (!((isCollection(node) && node.flow) || (isScalar(node) && node.type?.startsWith('QUOTE')))) return undefined;
    if (node.range && node.range[0] < errorAt) start = node.range[0];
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
