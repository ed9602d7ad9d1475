export type TextPath = readonly (string | number)[];

/**
 * Returns a copy of plain data with what `map` makes of each text and number. Where that returns undefined, the value
 * stays. So do instances of classes, such as durations.
 */
export function mapTexts<Data>(
  data: Data,
  map: (path: TextPath, text: string) => string | number | undefined,
  path: TextPath = [],
): Data {
  if (typeof data === 'string' || typeof data === 'number') {
    const mapped = map(path, String(data)) ?? data;
    return (mapped === String(data) ? data : mapped) as Data;
  }
  if (Array.isArray(data)) return data.map((item: unknown, index) => mapTexts(item, map, [...path, index])) as Data;
  if (typeof data !== 'object' || data === null || Object.getPrototypeOf(data) !== Object.prototype) return data;
  const entries = Object.entries(data).map(([key, inner]): unknown[] => [key, mapTexts(inner, map, [...path, key])]);
  return Object.fromEntries(entries) as Data;
}

/** The value at a path; undefined if there is none. */
export function readAt(data: unknown, path: TextPath): unknown {
  return path.reduce<unknown>((value, step) => (value instanceof Object ? Reflect.get(value, step) : undefined), data);
}
