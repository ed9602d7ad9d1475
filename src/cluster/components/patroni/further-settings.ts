import { oneOf } from '../../../core/nearest.js';
import { CROSS_SITE_MODES, REWIND_SWITCHES, SCALAR_NAMES, readDynamicConfig } from './dynamic-config.js';
import { DYNAMIC_NAMES } from './dynamic-settings.js';
import { valueAt } from './node-config.js';
import { parseBoolean, parseInteger } from './values.js';

/** The single values of Patroni's dynamic configuration that `--set` takes, and that the table of settings lacks. */

export interface FurtherSetting {
  path: readonly string[];
  value: string | number | boolean;
}

const PARAMETERS = 'postgresql.parameters.';
/** A paused cluster does not fail over. A scenario pauses it by a step. */
const AT_TOP = SCALAR_NAMES.filter((name) => !DYNAMIC_NAMES.includes(name) && name !== 'pause');
const BELOW_POSTGRESQL: readonly string[] = [...REWIND_SWITCHES, 'use_slots'];

export const FURTHER_NAMES: readonly string[] = [...AT_TOP, ...BELOW_POSTGRESQL, `${PARAMETERS}NAME`];

/** Returns the path of such a setting, from its name with or without `postgresql.`; undefined for any other name. */
export function findFurtherPath(written: string): string[] | undefined {
  if (written.startsWith(PARAMETERS)) {
    const parameter = written.slice(PARAMETERS.length).toLowerCase();
    return /^[a-z_][\w.]*$/.test(parameter) ? ['postgresql', 'parameters', parameter] : undefined;
  }
  const name = written.replaceAll(/(?<=[a-z])[A-Z]|-/g, (one) => `_${one.replace('-', '')}`).toLowerCase();
  if (AT_TOP.includes(name)) return [name];
  const key = name.replace(/^postgresql\./, '');
  return BELOW_POSTGRESQL.includes(key) ? ['postgresql', key] : undefined;
}

/** Returns the value as Patroni needs it, or what was expected. Patroni takes the string "false" as on. */
export function parseFurtherValue(
  path: readonly string[],
  text: string,
): FurtherSetting['value'] | { expected: string } {
  if (path[1] === 'parameters') return /^-?\d+$/.test(text) ? Number(text) : text;
  if (typeof valueAt(readDynamicConfig({}), path) === 'boolean') return parseBoolean(text) ?? { expected: 'on or off' };
  if (path[0] === 'synchronous_cross_site')
    return CROSS_SITE_MODES.find((mode) => mode === text.toLowerCase()) ?? { expected: oneOf(CROSS_SITE_MODES) };
  const isTime = /_(ttl|timeout|backoff)$/.test(path[0] ?? '');
  const number = /^\d+[a-z]*$/.test(text) ? parseInteger(text, isTime ? 's' : undefined) : undefined;
  return number ?? { expected: isTime ? 'whole seconds' : 'a whole number' };
}

/** The name of any dynamic setting in `--set`: use_pg_rewind. */
export function formatSetName(path: readonly string[]): string {
  return (path[0] === 'postgresql' && path.length === 2 ? path.slice(1) : path).join('.');
}

/** Any dynamic setting as `--set` takes it: use_pg_rewind=on. */
export function formatSetPair({ path, value }: FurtherSetting): string {
  return `${formatSetName(path)}=${typeof value === 'boolean' ? (value ? 'on' : 'off') : value}`;
}
