import type { ImportedStack } from '../sources/import-stack.js';
import type { Input, Stack } from './input.js';
import { placeOf } from './places.js';

/**
 * The user's line for each setting that a failed start can name: a parameter of PostgreSQL, a path in the layout, or a
 * line of the twin's haproxy.cfg. The keys are those of `ClusterProblem`.
 */
export function listPlaces(imported: ImportedStack, stack: Stack): Record<string, string> {
  const input: Input = { imported, stack };
  const places: Record<string, string> = {};
  const proxyLines = stack.haproxy?.split('\n').map((_text, index) => `haproxy:${index + 1}`) ?? [];
  for (const path of [...Object.keys(imported.legend?.places ?? {}), ...proxyLines]) {
    const place = placeOf(input, { of: 'layout', path });
    if (place !== null) places[path] = place;
  }
  const ofNodes = Object.values(stack.local ?? {}).flatMap(({ parameters = {} }) => Object.keys(parameters));
  for (const name of [...Object.keys(stack.postgresql ?? {}), ...ofNodes]) {
    const origin = imported.origins.findLast(({ setting }) => setting.endsWith(`parameters.${name}`));
    if (origin) places[name] = origin.at;
  }
  return places;
}
