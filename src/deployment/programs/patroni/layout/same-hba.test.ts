import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { admitsSame } from './same-hba.js';

const [APP, COPY] = ['host all app 10.0.0.0/8 md5', 'host replication copier 10.0.0.0/8 trust'];
const REJECT = 'host all all 10.1.0.0/16 reject';

it.each([
  [[APP, COPY], [COPY, APP], true],
  [[APP], ['# ours', 'host  all  app  10.0.0.0 255.0.0.0  md5'], true],
  [[APP, APP.replace('app', 'web')], [APP.replace('app', 'web,app')], true],
  [[APP, 'host all app 10.0.0.1/32 md5'], ['host all app 10.0.0.2/32 md5', APP], true],
  [[APP, REJECT], [REJECT, APP], false],
  [[APP], [APP, COPY], false],
  [[APP], [APP.replace('/8', '/16')], false],
  [[APP], [APP.replace('md5', 'trust')], false],
  [[APP], [APP, 'include more.conf'], false],
  [[APP], undefined, false],
])('compares %j with %j', (one, other, isSame) => {
  expect([admitsSame(one, other), admitsSame(other, one)]).toEqual([isSame, isSame]);
});

it('calls no lists the same that treat a connection differently', async () => {
  const networks: Record<string, number[]> = { '10.0.0.0/8': [0, 1, 2], '10.0.0.0/16': [0], '10.1.0.0/16': [1] };
  const line = fc.tuple(
    fc.constantFrom('all', 'shop', 'replication'),
    fc.constantFrom('all', 'app'),
    fc.constantFrom(...Object.keys(networks)),
    fc.constantFrom('md5', 'reject'),
  );
  const decide = (lines: [string, string, string, string][]) =>
    ['shop', 'other', 'replication'].flatMap((wanted) =>
      ['app', 'web'].flatMap((login) =>
        [0, 1, 2].map(
          (from) =>
            lines.find(
              ([database, user, network]) =>
                (database === wanted || (database === 'all' && wanted !== 'replication')) &&
                [login, 'all'].includes(user) &&
                networks[network]?.includes(from),
            )?.[3] ?? 'reject',
        ),
      ),
    );
  const print = (lines: string[][]) => lines.map((fields) => `host ${fields.join(' ')}`);
  const pairs = fc
    .array(line, { maxLength: 5 })
    .chain((lines) => fc.tuple(fc.shuffledSubarray(lines), fc.shuffledSubarray(lines, { minLength: lines.length })));
  await fc.assert(
    fc.property(pairs, ([one, other]) => {
      expect(admitsSame(print(one), print(one))).toBe(true);
      expect(admitsSame(print(one), print(other)) && decide(one).join() !== decide(other).join()).toBe(false);
    }),
    { seed: 1, numRuns: 500 },
  );
});
