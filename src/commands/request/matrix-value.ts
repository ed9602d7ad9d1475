import { HAPROXY_TIME, type Setting } from '../../cluster/components/settings-table.js';
import { parseDuration } from '../../core/units.js';

export type MatrixValue = string | number | boolean;

/** The words that reports print in place of a value. */
const WORDS: readonly { unit: Setting['unit']; word: string; value: MatrixValue }[] = [
  { unit: 'toggle', word: 'on', value: true },
  { unit: 'toggle', word: 'off', value: false },
  { unit: 'bytes', word: 'off', value: -1 },
  { unit: 'text', word: 'none', value: '' },
];

/** Reads a value as scenario files write it or as reports print it. Its label names it, and reads as the same value. */
export function parseMatrixValue(text: string, unit: Setting['unit']): { value: MatrixValue; label: string } {
  const word = unit === 'toggle' ? text.replace(/^yes$/i, 'on').replace(/^no$/i, 'off') : text;
  const known = WORDS.find((one) => one.unit === unit && one.word === word.toLowerCase());
  if (known) return { value: known.value, label: known.word };
  const value = parseTime(text, unit) ?? parseLiteral(text);
  return { value, label: String(value) };
}

/** Converts "0.5 s" to the setting's own notation; null if the text or the setting is no time. */
function parseTime(text: string, unit: Setting['unit']): MatrixValue | null {
  const parsedMs = parseDuration(text);
  if (parsedMs === null) return null;
  // 1.001 × 1000 is no whole number in floating point.
  const ms = Number(parsedMs.toFixed(6));
  if (unit === 's') return ms / 1000;
  if (unit === 'ms') return ms;
  if (unit !== 'haproxy-time' || HAPROXY_TIME.test(text)) return null;
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

function parseLiteral(text: string): MatrixValue {
  if (/^(true|false)$/i.test(text)) return /^t/i.test(text);
  return /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text;
}
