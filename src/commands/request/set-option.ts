import {
  findFurtherPath,
  formatSetName,
  FURTHER_NAMES,
  parseFurtherValue,
  type FurtherSetting,
} from '../../cluster/components/patroni/further-settings.js';
import { UsageError } from '../../core/errors.js';
import { parseMatrix, type Dimension } from './matrix-option.js';

const HINT = 'Example: patroni-chaos run leader-kill --set ttl=20,loop_wait=2,retry_timeout=6';

/** Parses the values of `--set`. Each is `name=value`, or several with commas between them. @throws as parseMatrix */
export function parseSet(items: readonly string[]): { dimensions: Dimension[]; further: FurtherSetting[] } {
  const pairs = items.flatMap((item) => item.trim().split(/[\s,]+(?=[a-z][\w.-]*\s*=)/i));
  const [others, further]: [string[], FurtherSetting[]] = [[], []];
  for (const pair of pairs) {
    const [, name = '', text = ''] = /^([a-z][\w.-]*)\s*=(.*)$/i.exec(pair) ?? [];
    const path = findFurtherPath(name);
    // A parameter of PostgreSQL may be a list.
    if (text === '' || (text.includes(',') && path?.[1] !== 'parameters')) refusePair(pair);
    if (path) further.push(parseFurther(path, text.trim(), further));
    else others.push(`${name}=${text}`);
  }
  return { dimensions: parseMatrix(others, HINT, FURTHER_NAMES), further };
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
