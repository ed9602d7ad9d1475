import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { leaderKill, scenario } from '../../judge/testing/cases.js';

/** The load has a write every 10 ms, and a standby from the start. */
function counted(changes: [t: number, standby: string | null][], synchronousModeStrict = false): number | undefined {
  const builder = leaderKill({ config: { patroni: { synchronousMode: true, synchronousModeStrict } } });
  for (const [t, standby] of changes) {
    const value = JSON.stringify({ leader: 'patroni1', sync_standby: standby });
    builder.add({ kind: 'dcs-key', t, unc: 0, src: 'etcd-watch', key: 'sync', op: 'put', value });
  }
  return judge(scenario(), builder.events()).writes.withoutStandby;
}

it('counts the commits without a standby, also those of a short time', () => {
  expect(
    counted([
      [500, 'patroni2'],
      [35_000, null],
      [38_500, 'patroni3'],
    ]),
  ).toBe(100);
});

it('counts none while Patroni changes from one standby to another', () => {
  expect(
    counted([
      [500, 'patroni2'],
      [35_000, null],
      [37_200, 'patroni3'],
    ]),
  ).toBe(0);
});

it('has no number in strict mode, or without sight of the DCS', () => {
  expect([counted([[500, null]], true), counted([])]).toEqual([undefined, undefined]);
});

it.for([
  ['at the time of the loss', 500, true],
  ['only after the failover', 35_000, false],
] as const)('advises strict mode for a leader without a standby %s', ([, t, isAdvised]) => {
  const builder = leaderKill({ lost: 1, config: { patroni: { synchronousMode: true } } });
  const sync = (standby: string | null) => JSON.stringify({ leader: 'patroni1', sync_standby: standby });
  const key = { kind: 'dcs-key', unc: 0, src: 'etcd-watch', key: 'sync', op: 'put' } as const;
  builder.add({ ...key, t: 400, value: sync('patroni2') }).add({ ...key, t, value: sync(null) });
  const { verdict, remedy = '' } = judge(scenario(), builder.events());
  expect([verdict, remedy.includes('synchronous_mode_strict')]).toEqual(['fail', isAdvised]);
});
