import { z } from 'zod';
import { exactly, parseComparison, parseCount, type Comparison } from '../../core/comparison.js';
import { parsed } from '../../core/parsed.js';
import { parseDuration } from '../../core/units.js';

/** The forms of limits on counts and lengths of time in `expect`. */

export const COUNT = 'expected a count or a comparison with one: 0, "< 10", ">= 1"';

const BOUNDED = `${COUNT}; or bounded`;
export const exactCount = (error: string) => z.int({ error }).nonnegative({ error }).transform(exactly);
const countComparison = (error: string) => parsed((text) => parseComparison(text, parseCount), error);

export const countSchema = z
  .union([exactCount(COUNT), countComparison(COUNT)], { error: COUNT })
  .describe('An exact count, such as 0, or a comparison, such as "< 10".');
export const boundedSchema = z.union([z.literal('bounded'), exactCount(BOUNDED), countComparison(BOUNDED)], {
  error: BOUNDED,
});

export function parseLength(text: string): Comparison | null {
  const found = parseComparison(text, parseDuration);
  // Nothing takes exactly so long.
  return found?.operator === '=' && found.value > 0 ? null : found;
}

/** One of the keywords, or a comparison with a duration. */
export const lengthOr = <const Keywords extends readonly [string, ...string[]]>(keywords: Keywords) => {
  const error = `expected ${keywords.join(', ')} or a comparison with a length of time, "< 30s"`;
  return z.union([z.enum(keywords), parsed(parseLength, error)], { error });
};
