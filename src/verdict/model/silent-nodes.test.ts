import { describe, expect, it } from 'vitest';
import { recordedDcs } from '../../cluster/components/dcs-models.js';
import type { EffectiveConfig } from '../../history/events.js';
import { predict, type PredictionInput } from './predictions.js';
import { judge } from '../judge/judge.js';
import { AT, leaderKill, scenario } from '../judge/testing/cases.js';
import { history, type HistoryBuilder } from '../judge/testing/history.js';

const SLOW = { interMs: 10_000, fastinterMs: 10_000, fall: 3, timeoutCheckMs: 15_000, timeoutConnectMs: 4000 };
const ADDRESS = { name: 'haproxy', router: 'address', write: 'lb:5000', read: 'lb:5001', service: 'haproxy1' };

function predicted(change: Parameters<HistoryBuilder['config']>[0], input: Partial<PredictionInput> = {}) {
  const config = history()
    .config(change)
    .events()
    .find((event): event is EffectiveConfig => event.kind === 'config');
  if (!config) throw new Error('no configuration');
  return predict({ config, mode: 'gone', dcs: recordedDcs(), writePacingMs: 10, ...input });
}

describe('a proxy that is slow to drop a silent leader', () => {
  it.for<[string, Parameters<typeof predicted>, number]>([
    ['a dead host', [{ haproxy: SLOW }], 45_010],
    ['a host that is cut off', [{ haproxy: SLOW }, { mode: 'isolated' }], 45_010],
    ['frozen processes', [{ haproxy: SLOW }, { isFrozen: true }], 78_010],
    ["a user's HAProxy", [{ haproxy: SLOW, route: ADDRESS }], 45_010],
    ['no timeout check', [{ haproxy: { ...SLOW, timeoutCheckMs: 10_000 } }], 63_010],
  ])('bounds the outage with %s', ([, given, ms]) => {
    expect(predicted(...given).outage.maxMs).toBe(ms);
  });

  it('holds up commits beside a frozen Patroni only in synchronous mode', () => {
    const outageMs = (synchronousMode: boolean): number =>
      predicted({ haproxy: SLOW, patroni: { synchronousMode } }, { mode: 'frozen' }).outage.maxMs;
    expect(outageMs(true)).toBeGreaterThan(50_000);
    expect(outageMs(false)).toBe(22_010);
  });

  it('costs a switchover nothing', () => {
    expect(predicted({ haproxy: SLOW }, { mode: 'switchover' }).outage.maxMs).toBeLessThan(20_000);
  });
});

describe('T7', () => {
  const timingsOf = (builder: HistoryBuilder) => judge(scenario(), builder.events()).timings;
  const unseen = (builder: HistoryBuilder) => builder.without(({ kind }) => kind === 'proxy-server');

  it("is when a user's HAProxy logs that the new leader is up", () => {
    const { milestones, phases } = timingsOf(leaderKill({ config: { route: ADDRESS } }));
    expect([milestones.T7?.atMs, phases.routing?.measuredMs]).toEqual([AT.up, AT.up - AT.accepting]);
  });

  it('is not claimed where nothing tells it', () => {
    const { milestones, phases } = timingsOf(unseen(leaderKill({ config: { route: ADDRESS } })));
    expect([milestones.T7, phases.routing, phases.client]).toEqual([undefined, undefined, undefined]);
    expect(milestones.T6?.atMs).toBe(AT.accepting);
  });

  it('is when the old leader is dropped, if no write came before that', () => {
    const both = () =>
      unseen(leaderKill())
        .server(500, 'patroni1', true)
        .server(AT.keyTaken + 100, 'patroni2', true);
    expect(timingsOf(both().server(AT.up, 'patroni1', false)).milestones.T7?.atMs).toBe(AT.up);
    expect(timingsOf(both().server(AT.healing, 'patroni1', false)).milestones.T7?.atMs).toBe(AT.keyTaken + 100);
  });
});
