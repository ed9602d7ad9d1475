import { CST, Lexer, Parser } from 'yaml';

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

/** Where a YAML text passes a limit; null if it does not. Reads no further than that place. */
export function excessOfText(text: string): { offset: number; message: string } | null {
  const parser = new Parser();
  let values = 0;
  let tokens = 0;
  for (const token of new Lexer().lex(text)) {
    const { offset } = parser;
    Array.from(parser.next(token));
    if (STARTS_VALUE.has(CST.tokenType(token))) values++;
    if (values > MAX_VALUES || ++tokens > MAX_TOKENS) return { offset, message: TOO_MANY };
    if (parser.stack.length > MAX_DEPTH && parser.stack.filter(CST.isCollection).length > MAX_DEPTH)
      return { offset, message: TOO_DEEP };
  }
  return null;
}

/** The same for the parsed value, which aliases can make larger than its text, or endless. */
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
