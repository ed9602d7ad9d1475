import { HIDDEN } from './hidden.js';
import { hideKnownInOutput } from './known.js';
import { maskPlaces } from './places.js';
import { isSecretName, isToken } from './suspects.js';

/** A field and all after it, since the end of its value is not known. */
const FIELD = /(?<![\w.-])([\w.-]+)\\?["']?\s*(?:=>?|:)\s*(?=\S)/g;
const BEARER = /\b(Bearer|Basic) +[\w.~+/=-]{6,}/g;

/** Masks a line that a user's program has printed or answered. It may have secrets of its own, which we never saw. */
export function maskPrinted(line: string): string {
  const placed = maskPlaces(hideKnownInOutput(line)).replace(BEARER, `$1 ${HIDDEN}`);
  const field = [...placed.matchAll(FIELD)].find(
    ([, name = '']) => isSecretName(name) && !/error|exception/i.test(name),
  );
  const text = field ? placed.slice(0, field.index + field[0].length) + HIDDEN : placed;
  return text.replaceAll(/[\w+-]{10,}/g, (word) => (isToken(word) ? HIDDEN : word));
}
