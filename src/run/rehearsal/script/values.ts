import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../../cluster/components/patroni/pyyaml.js';

/** A key of the dynamic configuration that a change overwrites. Undefined is a key that is not set. */
export interface Overwrite {
  key: string;
  audited: unknown;
  wanted: unknown;
}

export const HBA_KEY = 'postgresql.pg_hba';

/**
 * Python that reads the output of `show-config`, and prints `KEY=JSON` for each key among its arguments. It fails on an
 * empty input, in which every key would seem to be unset. A parameter's name may have dots.
 */
export const PRINT_VALUES =
  'import functools, json, sys, yaml; c = dict(yaml.safe_load(sys.stdin)); ' +
  '[print(k + "=" + json.dumps(functools.reduce(lambda v, n: (v or {}).get(n), k.split(".", 2), c), ' +
  'separators=(",", ":"), ensure_ascii=False)) for k in sys.argv[1:]]';

/** A line as `PRINT_VALUES` prints it. */
export function valueLine(key: string, value: unknown): string {
  return `${key}=${JSON.stringify(value ?? null)}`;
}

/** What follows `edit-config -s`. That reads a value as YAML, in which a bare `on` is `true`. */
export function setArgument(key: string, value: unknown): string {
  const isPlain = typeof value === 'string' && valueAt(tryPyYaml(`value: ${value}`)?.value, ['value']) === value;
  return isPlain ? `${key}=${value}` : valueLine(key, value);
}

/** Patroni makes these fit each other, so a new value is right only beside the audited others. */
export const TIMERS = ['ttl', 'loop_wait', 'retry_timeout'];
