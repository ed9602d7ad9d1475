import { maskSetting } from '../../../cluster/components/patroni/secret-settings.js';
import { HIDDEN } from '../../../core/secrets/hidden.js';

/** Stands for a value that may be a secret. No digest stands beside it, since a short password could be guessed by that. */
export const HIDDEN_VALUE = HIDDEN;

export type FlatSettings = Record<string, string | string[]>;

/**
 * A dynamic configuration by paths such as `postgresql.parameters.synchronous_commit`. A value is kept only if it is a
 * switch, or if its setting is known to hold no secret.
 */
export function flatSettings(config: object): FlatSettings {
  return Object.fromEntries(Object.entries(config).flatMap(([name, value]) => entriesAt([name], value)));
}

function entriesAt(path: readonly string[], value: unknown): [string, string | string[]][] {
  const name = path.join('.');
  if (Array.isArray(value) && value.every((one) => typeof one !== 'object'))
    return [[name, value.map((one) => maskSetting(path, String(one)))]];
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean')
    return [[name, maskSetting(path, String(value))]];
  return Object.entries(value ?? {}).flatMap(([key, inner]) => entriesAt([...path, key], inner));
}
