import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { valueAt, withValue } from '../../cluster/components/patroni/node-config.js';
import type { Mapping } from '../../cluster/components/patroni/values.js';
import { UsageError } from '../../core/errors.js';
import type { Edit } from '../../cluster/source/edit.js';
import { isAnchor } from './plain-lines.js';

/** Reads a text as Patroni does. @throws UsageError */
export type Parse = (text: string) => { values: Mapping; at: (path: readonly string[]) => { line: number } };

const indentOf = (line = ''): number => line.search(/\S|$/);
const isContent = (line: string): boolean => !/^\s*(#|$)/.test(line);

/**
 * The lines of a YAML file with one value set, and all others as they were. Undefined where that takes more than
 * changing or adding a line, as in a map in braces or behind an alias. A list goes before the items that are there.
 */
export function withYamlValue(
  lines: readonly string[],
  path: readonly string[],
  value: Edit['value'],
  parse: Parse,
): string[] | undefined {
  try {
    const { values, at } = parse(lines.join('\n'));
    const depth = path.findLastIndex((_key, index) => valueAt(values, path.slice(0, index + 1)) !== undefined) + 1;
    const parent = path.slice(0, depth);
    const index = depth === 0 ? -1 : at(parent).line - 1;
    const old = valueAt(values, path);
    const isChecked = (edited: string[], expected: unknown): boolean =>
      isDeepStrictEqual(parse(edited.join('\n')).values, withValue(values, path, expected));
    if (typeof value === 'object' && Array.isArray(old)) {
      const longer = prepended(lines, index, value);
      return isChecked(longer, [...value, ...(old as unknown[])]) ? longer : undefined;
    }
    const text = typeof value === 'object' ? JSON.stringify(value) : scalar(value);
    const siblings = Object.keys(valueAt(values, parent) ?? {});
    const edited =
      depth === path.length
        ? lines.with(index, (lines[index] ?? '').replace(/:\s*[^#]*?(?=\s+#|\s*$)/, `: ${text}`))
        : inserted(
            lines,
            { index, siblings: siblings.map((key) => at([...parent, key]).line - 1) },
            path.slice(depth),
            text,
          );
    return isChecked(edited, value) ? edited : undefined;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

/** The lines without that of a key, if they have it. Undefined where the line holds more than the key. */
export function withoutYamlKey(lines: readonly string[], path: readonly string[], parse: Parse): string[] | undefined {
  try {
    const { values, at } = parse(lines.join('\n'));
    if (valueAt(values, path) === undefined) return [...lines];
    const edited = lines.toSpliced(at(path).line - 1, 1);
    const left = parse(edited.join('\n')).values;
    const isOnlyKey = isDeepStrictEqual(withValue(left, path, valueAt(values, path)), values);
    return isOnlyKey && valueAt(left, path) === undefined ? edited : undefined;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

function scalar(value: unknown): string {
  return stringify(value, { version: '1.1', lineWidth: 0 }).trim();
}

/** Adds items to the list whose key is at `index`, in brackets or with dashes as it is written. */
function prepended(lines: readonly string[], index: number, items: readonly string[]): string[] {
  const line = lines[index] ?? '';
  if (/^[^#]*\[/.test(line))
    return lines.with(
      index,
      line.replace('[', () => `[${items.map((item) => `${JSON.stringify(item)}, `).join('')}`),
    );
  const indent = ' '.repeat(indentOf(lines.slice(index + 1).find(isContent)));
  return lines.toSpliced(index + 1, 0, ...items.map((item) => `${indent}- ${scalar(item)}`));
}

/**
 * Adds nested keys below the line at `index`, or at the top level if that is -1. They go before the first of their
 * `siblings` whose lines a patch may show, since the patch finds the place by these lines.
 */
function inserted(
  lines: readonly string[],
  { index, siblings }: { index: number; siblings: readonly number[] },
  keys: readonly string[],
  text: string,
): string[] {
  const ordered = siblings.filter((sibling) => sibling > index).toSorted((one, other) => one - other);
  const isBetweenAnchors = (sibling: number): boolean =>
    sibling > 0 && lines.slice(sibling - 1, sibling + 1).every(isAnchor);
  const [first = index + 1] = ordered;
  const beforeComments = lines.slice(0, first).findLastIndex((line) => !/^\s*#/.test(line)) + 1;
  const place = ordered.find(isBetweenAnchors) ?? beforeComments;

  const isTop = index < 0;
  const parentIndent = indentOf(lines[index]);
  const childIndent = isTop ? indentOf(lines.find((line) => /^ +[^\s#]/.test(line))) : indentOf(lines[first]);
  const step = childIndent > parentIndent ? childIndent - parentIndent : 2;
  const added = keys.map((key, depth) => {
    const indent = ' '.repeat(isTop ? step * depth : parentIndent + step * (depth + 1));
    return `${indent}${key}:${depth === keys.length - 1 ? ` ${text}` : ''}`;
  });
  return lines.toSpliced(place, 0, ...added, ...(isTop ? [''] : []));
}
