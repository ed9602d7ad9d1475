import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { decideCondition } from './conditions.js';

const facts = { variables: new Map([['SET', '1']]), knowsVariables: true, release: '2.8.5' };

it('evaluates any expression as its parts say', async () => {
  const leaves = { '1': true, '0': false, 'defined(SET)': true, 'streq(a,b)': false, 'version_before(2.10)': true };
  const { tree } = fc.letrec<{ tree: [string, boolean] }>((tie) => ({
    tree: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom(...Object.entries(leaves)),
      tie('tree').map(([text, value]): [string, boolean] => [`!(${text})`, !value]),
      fc.tuple(tie('tree'), tie('tree'), tie('tree')).map(([a, b, c]): [string, boolean] => {
        return [`(${a[0]} || ${b[0]} && ${c[0]})`, a[1] || (b[1] && c[1])];
      }),
    ),
  }));
  await fc.assert(
    fc.property(tree, ([text, isMet]) => {
      expect(decideCondition(text, facts)).toEqual({ isMet, isAssumed: false });
    }),
    { seed: 1 },
  );
});

it.each([
  ['feature(OPENSSL)', true, true],
  ['feature(OPENSSL) && 0', false, false],
  ['version_atleast(2.8-dev3)', true, false],
  ['strstr("$NONE",x)', false, false],
  ['((', false, true],
])('takes %s as %s; assumed: %s', (text, isMet, isAssumed) => {
  expect(decideCondition(text.replaceAll('"', ''), facts)).toEqual({ isMet, isAssumed });
});
