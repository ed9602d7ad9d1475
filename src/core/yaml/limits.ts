import { CST, Lexer, Parser, type LineCounter } from 'yaml';

/** The parser recurses into collections, and so do the schemas. */
const MAX_DEPTH = 64;
/** The parser compares each key with all before it. A patroni.yml with every parameter has about 1,000 of these. */
const MAX_VALUES = 20_000;
const STARTS_VALUE: ReadonlySet<string | null> = new Set([
  'scalar',
  'single-quoted-scalar',
  'double-quoted-scalar',
  'alias',
  'flow-map-start',
  'flow-seq-start',
  'seq-item-ind',
  'explicit-key-ind',
]);
/** Of a text that is no YAML at all, every character can be an error with a stack trace. */
const MAX_TOKENS = 10 * MAX_VALUES;

const TOO_DEEP = `expected at most ${MAX_DEPTH} levels of nesting, got more`;
const TOO_MANY = `expected at most ${MAX_VALUES} keys and values, got more`;

/** Where a YAML text passes a limit. */
export interface Excess {
  offset: number;
  message: string;
}

/** The syntax of a YAML text, or none if it passes a limit. Reads no further than that place. */
export function tokensOf(text: string, lines: LineCounter): { tokens: CST.Token[]; excess: Excess | null } {
  lines.addNewLine(0);
  const parser = new Parser(lines.addNewLine);
  const tokens: CST.Token[] = [];
  let values = 0;
  let lexemes = 0;
  for (const lexeme of new Lexer().lex(text)) {
    const { offset } = parser;
    for (const token of parser.next(lexeme)) tokens.push(token);
    if (STARTS_VALUE.has(CST.tokenType(lexeme))) values++;
    if (values > MAX_VALUES || ++lexemes > MAX_TOKENS) return { tokens: [], excess: { offset, message: TOO_MANY } };
    if (parser.stack.length > MAX_DEPTH && parser.stack.filter(CST.isCollection).length > MAX_DEPTH)
      return { tokens: [], excess: { offset, message: TOO_DEEP } };
  }
  return { tokens: [...tokens, ...parser.end()], excess: null };
}

/** Where the parsed value passes a limit. Aliases can make it larger than its text, or endless. */
export function excessOfValue(root: unknown): { path: string[]; message: string } | null {
  let values = 0;
  const search = (value: unknown, path: string[]): ReturnType<typeof excessOfValue> => {
    if (++values > MAX_VALUES) return { path, message: TOO_MANY };
    if (typeof value !== 'object' || value === null) return null;
    if (path.length >= MAX_DEPTH) return { path, message: TOO_DEEP };
    for (const [key, child] of Object.entries(value)) {
      const excess = search(child, [...path, key]);
      if (excess) return excess;
    }
    return null;
  };
  return search(root, []);
}
