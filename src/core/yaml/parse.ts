import { Composer, LineCounter, YAMLParseError, type Document, type ParseOptions, type SchemaOptions } from 'yaml';
import { Cache } from '../cache.js';
import { tokensOf, type Excess } from './limits.js';

export interface ParsedText {
  /** Empty if the text passes a limit. */
  document: Document.Parsed;
  lines: LineCounter;
  excess: Excess | null;
}

/** An audit reads the same few files again for each fix. */
const parsed = new Cache<ParsedText>(256);

/** As `parseDocument`, within the limits. Callers with the same text share the result, and must not change it. */
export function parseText(text: string, options: ParseOptions & SchemaOptions = {}): ParsedText {
  return parsed.get(JSON.stringify(options) + text, () => {
    const lines = new LineCounter();
    const { tokens, excess } = tokensOf(text, lines);
    const [first, second] = new Composer(options).compose(tokens, true, excess ? 0 : text.length);
    // With `true`, the composer makes a document of an empty text too.
    const document = first as Document.Parsed;
    if (second) document.errors.push(new YAMLParseError([second.range[0], second.range[1]], 'MULTIPLE_DOCS', ''));
    return { document, lines, excess };
  });
}
