import {
  findFurtherPath,
  formatSetName,
  FURTHER_NAMES,
  parseFurtherValue,
  type FurtherSetting,
} from '../../cluster/components/patroni/further-settings.js';
import { UsageError } from '../../core/errors.js';
import { isMatrixName, parseMatrix, type Dimension } from './matrix-option.js';

const HINT = 'Example: patroni-chaos run leader-kill --set ttl=20,loop_wait=2,retry_timeout=6';

/** Parses the values of `--set`. Each is `name=value`, or several with commas between them. @throws as parseMatrix */
export function parseSet(items: readonly string[]): { dimensions: Dimension[]; further: FurtherSetting[] } {
  const pairs = listSetPairs(items);
  const [others, further]: [string[], FurtherSetting[]] = [[], []];
  for (const pair of pairs) {
    const { name, text } = parsePair(pair);
    const path = findFurtherPath(name);
    // A parameter of PostgreSQL may be a list.
    if (text.trim() === '' || (text.includes(',') && path?.[1] !== 'parameters')) refusePair(pair);
    if (path) further.push(parseFurther(path, isFreeText(pair) ? text.trimStart() : text.trim(), further));
    else others.push(`${name}=${text}`);
  }
  return { dimensions: parseMatrix(others, HINT, FURTHER_NAMES), further };
}

/** Returns each `name=value` of `--set` by itself. */
export function listSetPairs(items: readonly string[]): string[] {
  return items.flatMap((item) => splitPairs(item.trimStart()));
}

function parsePair(pair: string): { name: string; text: string } {
  const [, name = '', text = ''] = /^([a-z][\w.-]*)\s*=(.*)$/i.exec(pair) ?? [];
  return { name, text };
}

/** Whether a pair gives a parameter of PostgreSQL a text, which may have `user=%u` inside and end with a space. */
function isFreeText(pair: string): boolean {
  const { name, text } = parsePair(pair);
  return findFurtherPath(name)?.[1] === 'parameters' && !/^(-?[\d.]+[a-z]*|on|off|true|false)$/i.test(text.trim());
}

/** A free text ends only before the name of a setting. Any other value ends before any name, so a typo is refused. */
function splitPairs(item: string): string[] {
  const pairs: string[] = [];
  let start = 0;
  for (const { 0: separator, 1: name = '', index } of item.matchAll(/[\s,]+(?=([a-z][\w.-]*)\s*=)/gi)) {
    const pair = item.slice(start, index);
    if (isFreeText(pair) && !isMatrixName(name) && !findFurtherPath(name)) continue;
    pairs.push(pair + separator.slice(0, Math.max(0, separator.indexOf(','))));
    start = index + separator.length;
  }
  return [...pairs, item.slice(start)];
}

function parseFurther(path: readonly string[], text: string, earlier: readonly FurtherSetting[]): FurtherSetting {
  const [name, value] = [formatSetName(path), parseFurtherValue(path, text)];
  if (earlier.some((one) => formatSetName(one.path) === name)) refuse(`expected each setting once, got ${name} again`);
  if (typeof value === 'object') refuse(`${name}=${text}: expected ${value.expected}, got ${text}`);
  return { path, value };
}

function refusePair(pair: string): never {
  const comparison = /=.+,/.test(pair) && `To compare values: patroni-chaos campaign leader-kill --matrix ${pair}`;
  refuse(
    `--set: expected one setting with one value, such as loop_wait=5, got ${pair || 'nothing'}`,
    comparison || HINT,
  );
}

function refuse(message: string, hint = HINT): never {
  throw new UsageError(message, { code: 'MATRIX_INVALID', hint });
}
