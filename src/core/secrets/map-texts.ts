import { hideKnown } from './known.js';

export type TextPath = readonly (string | number)[];

/**
 * Returns a copy of plain data with what `hide` makes of each text and number. Where that returns undefined, only the
 * known secrets are hidden. Instances of classes, such as durations, stay as they are.
 */
export function mapTexts<Data>(data: Data, hide: (path: TextPath, text: string) => string | undefined): Data {
  const first = mapLeaves(data, [], (path, text) => hide(path, text) ?? text);
  // A text may repeat a secret that only a later one has announced.
  return mapLeaves(first, [], (_path, text) => hideKnown(text)) as Data;
}

function mapLeaves(value: unknown, path: TextPath, map: (path: TextPath, text: string) => string): unknown {
  if (typeof value === 'string' || typeof value === 'number') {
    const mapped = map(path, String(value));
    return mapped === String(value) ? value : mapped;
  }
  if (Array.isArray(value)) return value.map((item, index) => mapLeaves(item, [...path, index], map));
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, mapLeaves(inner, [...path, key], map)]));
}
