import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { patched } from '../../cluster/components/patroni/node-config.js';
import { inverseOf, withoutNulls } from './config-patch.js';

const { map } = fc.letrec<{ map: Record<string, unknown> }>((tie) => ({
  map: fc.dictionary(
    fc.constantFrom('a', 'b', 'constructor'),
    fc.oneof({ maxDepth: 3 }, fc.constantFrom(null, 0, false, 'on', [1]), tie('map')),
  ),
}));

it('the inverse of any patch restores any configuration', async () => {
  const restores = fc.property(map.map(withoutNulls), map, (config, patch) => {
    expect(patched(patched(config, patch), inverseOf(patch, config))).toEqual(config);
  });
  await fc.assert(restores, { seed: 1 });
});

it('the inverse names only what the patch has changed', () => {
  const before = { ttl: 30, postgresql: { use_slots: true } };
  expect(inverseOf({ postgresql: { use_pg_rewind: true } }, before)).toEqual({ postgresql: { use_pg_rewind: null } });
});
