import { describe, expect, it } from 'vitest';
import { cluster as withDefaults, member, PATRONI as DEFAULTS } from '../../rules/testing/cluster.js';
import { clocksOf, warningsOf, type RouteState } from './warnings.js';

const PATRONI = { ...DEFAULTS, failsafeMode: true };
const cluster: typeof withDefaults = (replicas, differs) => withDefaults(replicas, { patroni: PATRONI, ...differs });
const texts = (...state: Parameters<typeof warningsOf>) => warningsOf(...state).map(({ text }) => text);

const route = (differs: Partial<RouteState> = {}): RouteState => ({
  name: 'app',
  onReplica: 0,
  onPrimary: 600,
  pgbouncerHosts: null,
  ...differs,
});

describe('a warning', () => {
  it('names the known bugs of any member, and those of a stated HAProxy', () => {
    const mixed = cluster([member('patroni2', { version: '4.1.2' }), member('patroni3')]);
    expect(texts(mixed, [], { running: { haproxy: '3.0.11' }, dcs: [{ role: 'consul' }] })).toEqual([
      expect.stringMatching(/^HAProxy 3.0.11 .*shutdown-sessions.*fixed in 3.2.0/),
      expect.stringMatching(/^Patroni 4.1.2 .*patroni#3577, fixed in 4.1.3/),
    ]);
  });

  it('is not given for a healthy cluster', () => {
    expect(texts(cluster(), [route(), route({ pgbouncerHosts: '10.0.0.9' })])).toEqual([]);
    // During a failover every session is turned away.
    expect(texts(cluster(), [route({ onReplica: 20, onPrimary: 0 })])).toEqual([]);
  });

  it.each([
    ['no replica is eligible', cluster([member('patroni2', { answers: false })])],
    ['failsafe_mode is off', withDefaults()],
    ['Patroni is paused', cluster(undefined, { isPaused: true })],
    [
      'loop_wait 10 s + 2 × retry_timeout 15 s is more than ttl 30 s',
      cluster(undefined, { patroni: { ...PATRONI, retryTimeoutMs: 15_000 } }),
    ],
    [
      'the watchdog of patroni2 does not work',
      cluster([member('patroni2', { watchdogFailed: true }), member('patroni3')]),
    ],
    ['failsafe mode is in force', cluster([member('patroni2', { isInFailsafe: true })])],
    ['use_pg_rewind is not in the dynamic configuration', cluster(undefined, { usesRewind: false })],
    ['pg_rewind cannot work on patroni2', cluster([member('patroni2', { canRewind: false })])],
    [
      'the clock of patroni2 is 2.00 s ± 2 ms behind ours',
      cluster([member('patroni2', { clock: { offset: -2000, unc: 2 } })]),
    ],
  ])('says: %s', (text, state) => {
    expect(texts(state, [])).toEqual([expect.stringContaining(text)]);
  });

  it('of a clock has the same numbers in the report, which lists small ones, too', () => {
    const replicas = [member('patroni2', { clock: { offset: -2000, unc: 2 } }), member('patroni3', { clock: null })];
    expect(clocksOf(cluster(replicas))).toEqual({
      'clock of patroni1': '3 ms ± 1 ms ahead of the times of this report',
      'clock of patroni2': '2.00 s ± 2 ms behind the times of this report',
    });
  });

  it('names a route that leads writes to replicas', () => {
    expect(texts(cluster(), [route({ onReplica: 200, onPrimary: 400 })])).toEqual([
      expect.stringContaining('route app sent 200 of 600 sessions for writes to a replica: '),
    ]);
  });

  it('names the several hosts of a PgBouncer', () => {
    const hosts = route({ pgbouncerHosts: 'pg1,pg2', onReplica: 200 });
    expect(texts(cluster(), [hosts])).toEqual([expect.stringContaining('PgBouncer has several hosts (host=pg1,pg2)')]);
  });
});
