import type { ConfigPatch } from '../../cluster/components/patroni/change-config.js';
import { isMapping } from '../../cluster/topology/pass-through-settings.js';

/** What a patch sets, without what it removes. */
export function withoutNulls(patch: ConfigPatch): ConfigPatch {
  const set = Object.entries(patch).filter(([, value]) => value !== null);
  return Object.fromEntries(set.map(([key, value]) => [key, isMapping(value) ? withoutNulls(value) : value]));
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
