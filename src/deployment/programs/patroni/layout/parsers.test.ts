import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseSubnet } from '../../../../cluster/source/addresses.js';
import { parseHbaLine } from './hba-line.js';

const RUNS = { seed: 1, numRuns: 300 };
const dotted = (value: number): string => [24, 16, 8, 0].map((shift) => (value >>> shift) & 255).join('.');

it('finds an address in a network unless a bit of the prefix differs, by length and by netmask', async () => {
  const bits = fc.integer({ min: 1, max: 32 });
  await fc.assert(
    fc.property(fc.integer(), bits, bits, (base, prefix, flipped) => {
      for (const mask of [prefix, dotted(-1 << (32 - prefix))])
        expect(parseSubnet(`${dotted(base)}/${mask}`)?.has(dotted(base ^ (1 << (32 - flipped))))).toBe(
          flipped > prefix,
        );
    }),
    RUNS,
  );
});

it('reads lists of names in pg_hba, whatever their quotes hold and whatever the comment is', async () => {
  const names = fc.array(fc.stringMatching(/^([a-z]{1,5}|"[a-z #,]{1,5}")$/), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(names, names, fc.constantFrom(' ', '\t', '   '), fc.string(), (databases, users, space, comment) => {
      const line = ['host', databases.join(), users.join(', '), '::1/128', 'md5', `#${comment}`].join(space);
      expect(parseHbaLine(line)).toEqual({
        type: 'host',
        databases,
        users,
        address: '::1/128',
        method: 'md5',
        options: [],
      });
    }),
    RUNS,
  );
});
