import type { ConfigPatch } from '../components/patroni/change-config.js';
import { isMapping } from '../topology/pass-through-settings.js';

/** A configuration after a patch. */
export function patched(config: unknown, patch: ConfigPatch): ConfigPatch {
  const result = new Map(Object.entries(isMapping(config) ? config : {}));
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) result.delete(key);
    else result.set(key, isMapping(value) ? patched(result.get(key), value) : value);
  }
  return Object.fromEntries(result);
}

/** The patch that takes `patch` back, and leaves other keys as they are by then. */
export function inverseOf(patch: ConfigPatch, before: unknown): ConfigPatch {
  const old = new Map(Object.entries(isMapping(before) ? before : {}));
  const entries = Object.entries(patch).map(([key, value]): [string, unknown] => {
    const was = old.get(key) ?? null;
    return [key, isMapping(value) && isMapping(was) ? inverseOf(value, was) : was];
  });
  return Object.fromEntries(entries);
}
