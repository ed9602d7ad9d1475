import { describe, expect, it } from 'vitest';
import { DCS_MODELS, recordedDcs, type DcsName } from '../../cluster/components/dcs-models.js';
import type { EffectiveConfig } from '../../history/events.js';
import { faultStepSchema } from '../../scenario/steps/kinds/fault.js';
import { failureModeOf, predict, predictDetection, type FailureMode } from './predictions.js';
import { listOutageTimers } from './failures.js';
import { createTerm, sumTimers } from './timers.js';
import { CONFIG } from '../judge/testing/example-stack.js';

const step = (input: object) => faultStepSchema.parse({ target: 'leader', ...input });
const config = (
  patroni: Partial<EffectiveConfig['patroni']> = {},
  haproxy: Partial<EffectiveConfig['haproxy']> = {},
): EffectiveConfig => ({
  kind: 'config',
  id: 1,
  t: 0,
  unc: 0,
  src: 'run',
  patroni: { ...CONFIG.patroni, ...patroni },
  haproxy: { ...CONFIG.haproxy, ...haproxy },
});
const KILL = step({ fault: 'kill' });
const postmaster = (signal: string) => step({ fault: 'process', process: 'postmaster', signal });
const predicted = (effective = config(), fault = KILL) =>
  predict({
    config: effective,
    mode: failureModeOf(fault, effective.patroni) ?? 'gone',
    dcs: recordedDcs(),
    writePacingMs: 10,
  });

describe('what a fault amounts to', () => {
  it.each([
    [{ fault: 'kill' }, false, 'gone'],
    [{ fault: 'stop' }, false, 'graceful'],
    [{ fault: 'partition' }, true, 'isolated'],
    [{ fault: 'partition', from: 'all-dcs' }, false, 'cut-from-dcs'],
    [{ fault: 'partition', from: 'all-dcs' }, true, null],
    [{ fault: 'partition', from: 'all-dcs', action: 'reset' }, false, null],
    [{ fault: 'partition', from: 'all-replicas' }, false, null],
    [{ fault: 'process', process: 'patroni', signal: 'stop' }, false, 'frozen'],
    [{ fault: 'process', process: 'patroni', signal: 'keep-down' }, false, 'orphaned'],
    [{ fault: 'process', process: 'patroni', signal: 'terminate' }, false, 'graceful'],
    [{ fault: 'process', process: 'patroni', signal: 'kill' }, false, null],
    [{ fault: 'process', process: 'postmaster', signal: 'kill' }, false, 'crash-in-place'],
    [{ fault: 'process', process: 'postmaster', signal: 'keep-down' }, false, 'crash-unstartable'],
    [{ fault: 'process', process: 'postmaster', signal: 'stop' }, false, null],
    [{ fault: 'process', process: 'checkpointer', signal: 'kill' }, false, null],
    [{ fault: 'restart' }, false, 'graceful'],
    [{ fault: 'operation', operation: 'switchover' }, false, 'switchover'],
    [{ fault: 'operation', operation: 'failover' }, false, 'switchover'],
    [{ fault: 'operation', operation: 'restart' }, false, null],
  ])('%j, failsafe %s: %s', (input, failsafeMode, mode) =>
    expect(failureModeOf(step(input), { ...CONFIG.patroni, failsafeMode })).toBe(mode),
  );
  it('a crash that Patroni may not wait for: primary_start_timeout 0', () => {
    expect(failureModeOf(postmaster('kill'), { ...CONFIG.patroni, primaryStartTimeoutMs: 0 })).toBe('crash-failover');
  });
});

describe('the bounds of a failover', () => {
  it('have a loop_wait in the election only where nothing wakes the replicas, or the first round cannot decide', () => {
    const defaults = config({ ttlMs: 30_000, loopWaitMs: 10_000, retryTimeoutMs: 10_000 });
    const longest = (mode: FailureMode, name: DcsName = 'etcd') => {
      const dcs = { model: DCS_MODELS[name], members: 3 };
      const input = { config: defaults, mode, dcs };
      return sumTimers(input, ...listOutageTimers(input).filter((one) => createTerm(one, input).phase === 'election'));
    };
    // Measured on etcd, leader-network-loss-production: 2.1 s.
    expect(longest('isolated')).toBe(2_000);
    expect(longest('isolated', 'consul')).toBe(1_000 + 2_000);
    expect(longest('isolated', 'zookeeper')).toBe(2_000);
    expect(longest('switchover')).toBe(0);
    // The old leader may give up 40 s after its last renewal, and its key expires after 30 s.
    expect(longest('cut-from-dcs')).toBe(10_000);
    expect(longest('frozen')).toBe(3 * 2_000 + 2 * 10_000);
  });
  it('hold the measurements with fast and with default timers', () => {
    // Measured by hand: 30/10/10 behind slow checks, docker kill: 33.6 s; 20/2/3, leader partitioned: 25.2 s.
    const labProxy = {
      interMs: 3000,
      fastinterMs: 1000,
      downinterMs: 3000,
      fall: 3,
      rwRise: 4,
      timeoutCheckMs: 15_000,
    };
    const lab = predicted(config({ ttlMs: 30_000, loopWaitMs: 10_000, retryTimeoutMs: 10_000 }, labProxy)).outage;
    const short = predicted(config({ loopWaitMs: 2_000 }, labProxy), step({ fault: 'partition' })).outage;
    for (const [bounds, ms] of [
      [lab, 33_600],
      [lab, 24_500],
      [short, 25_200],
    ] as const) {
      expect(ms).toBeGreaterThan(bounds.minMs);
      expect(ms).toBeLessThan(bounds.maxMs);
    }
  });
  it('of a leader that dies with the leader of etcd count from the election there', () => {
    const dies = (dcsLeaderLostMs: number | undefined, dcs?: EffectiveConfig['dcs']) => {
      const effective = { ...config(), ...(dcs ? { dcs } : {}) };
      return predictDetection({ config: effective, mode: 'gone', dcs: recordedDcs(), dcsLeaderLostMs });
    };
    // An election takes up to 2 s, and the new leader adds 1 s to the ttl.
    expect(dies(100)).toMatchObject({ minMs: 18_500, maxMs: 20_500 + 3_100 });
    expect(dies(12_000).maxMs).toBe(20_500 + 15_000);
    expect(dies(100, { electionMs: 500 }).maxMs).toBe(20_500 + 1_600);
    // Long before: its new leader had already taken over.
    expect(dies(-5_000)).toEqual(dies(undefined));
    // The keys of etcd's v2 API have no lease.
    expect(dies(100, { lacksLeases: true })).toEqual(dies(undefined, { lacksLeases: true }));
  });
  it('of a graceful stop have no minimum before Patroni 2.1.2, which waits for the process', () => {
    const input = { config: config(), mode: 'graceful', dcs: recordedDcs(), writePacingMs: 10 } as const;
    expect(predict({ ...input, patroniVersion: '2.1.2' }).outage).toEqual(predict(input).outage);
    const least = predict(input).outage.minMs - 1000;
    expect(predict({ ...input, patroniVersion: '2.0.2' }).outage.minMs).toBe(least);
  });
  it.each([
    ['kill', 1],
    ['keep-down', 2],
  ])('of a postmaster that gets %s have %i HA cycles', (signal, cycles) => {
    const longest = (loopWaitMs: number) => predicted(config({ loopWaitMs }), postmaster(signal)).outage.maxMs;
    expect(longest(2000) - longest(1000)).toBe(cycles * 1000);
  });
  it.each([
    ['stop', true],
    ['keep-down', false],
  ])("of a Patroni that gets %s depend on the timeout of HAProxy's checks: %s", (signal, depends) => {
    const fault = step({ fault: 'process', process: 'patroni', signal });
    const [short, long] = [1000, 3000].map((timeoutCheckMs) => predicted(config({}, { timeoutCheckMs }), fault).outage);
    expect([long.minMs < short.minMs, long.maxMs < short.maxMs]).toEqual([depends, depends]);
  });
  it('of a leader without etcd have no minimum if it may outlive its key', () => {
    const cut = step({ fault: 'partition', from: 'all-dcs' });
    expect(predicted(config({ retryTimeoutMs: 9000 }), cut).outage.minMs).toBe(0);
  });
  it('of a cut leader count from the last write that it took', () => {
    const input = { config: config(), mode: 'isolated', dcs: recordedDcs(), writePacingMs: 10 } as const;
    expect(predict(input).outage).toEqual({ minMs: 19_000, maxMs: 27_010 });
    expect(predict({ ...input, servedMs: { minMs: 7000, maxMs: 8000 } }).outage).toEqual({
      minMs: 11_000,
      maxMs: 20_010,
    });
  });
  it('just after failsafe mode last until the replicas no longer follow a leader that hands over', () => {
    const effective = config({ failsafeMode: true });
    const input = { config: effective, mode: 'switchover', dcs: recordedDcs(), writePacingMs: 10 } as const;
    const usual = predict(input).outage;
    expect(predict({ ...input, sinceFailsafeMs: 2000 }).outage).toEqual({
      minMs: usual.minMs + 18_000 - 1000 - 3000 - 500,
      maxMs: usual.maxMs + 18_000 + 1000,
    });
    expect(predict({ ...input, sinceFailsafeMs: 20_000 }).outage).toEqual(usual);
    // Its key lives for ttl anyway.
    const gone = { ...input, mode: 'gone' } as const;
    expect(predict({ ...gone, sinceFailsafeMs: 2000 }).outage).toEqual(predict(gone).outage);
  });
  it('do not count on the rise where replicas pass the check', () => {
    expect(predicted(config({}, { rwCheck: 'OPTIONS /health' })).outage.minMs).toBe(18_500);
  });
  it('in strict synchronous mode wait for a standby, which runs beside the checks of HAProxy', () => {
    const addedMs = predicted(config({ synchronousModeStrict: true })).outage.maxMs - predicted().outage.maxMs;
    expect(addedMs).toBe(500 + 6000 - 1500);
  });
  it('with two members in strict synchronous mode end when the old leader is back', () => {
    const effective = config({ synchronousModeStrict: true });
    const input = { config: effective, mode: 'gone', dcs: recordedDcs(), writePacingMs: 10, members: 2 } as const;
    expect(predict(input).outage).toEqual({ minMs: 19_000, maxMs: Infinity });
    expect(predict({ ...input, oldLeaderBackMs: 90_000 }).outage).toEqual({ minMs: 19_000, maxMs: 93_010 });
    // It came back before the new leader took writes.
    expect(predict({ ...input, oldLeaderBackMs: 5_000 }).outage).toEqual(predicted().outage);
    expect(listOutageTimers({ ...input, members: 3 })).not.toContain('old-leader');
    expect(listOutageTimers({ ...input, mode: 'crash-in-place' })).not.toContain('old-leader');
  });
});
