import { describe, expect, it } from 'vitest';
import { recordedDcs } from '../../cluster/components/dcs-models.js';
import { UNKNOWN_ROUTER } from '../../cluster/components/router-models.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { ClusterState } from '../../rules/cluster-state.js';
import { describeForecast } from './forecast.js';
import { cluster, member, PATRONI } from '../../rules/testing/cluster.js';

function forecast(state: ClusterState): string {
  const route = { name: 'app', router: UNKNOWN_ROUTER, write: 'proxy:1', read: 'proxy:1' };
  const config: EffectiveConfig = { kind: 'config', id: 1, t: 0, unc: 0, src: 'test', patroni: state.patroni, route };
  return describeForecast(state, { config, dcs: recordedDcs(), writePacingMs: 100 });
}

describe('what would happen if the leader died now', () => {
  it('has the bounds of the settings in force, and which replica would take over', () => {
    const replicas = [member('patroni2', { tags: { nofailover: true } }), member('patroni3', { lagBytes: 4096 })];
    expect(forecast(cluster(replicas))).toBe(
      'if patroni1 died now: 19 – 44 s without writes, up to 30 s of it ttl; eligible: patroni3 (lag 4 kB), not ' +
        'patroni2 (nofailover)',
    );
  });

  it('names a replica without WAL apart from the eligible ones, with what Patroni would do', () => {
    const stale = member('patroni2', { state: 'running', stream: 'lost', lagBytes: 4096 });
    const said = 'patroni2 receives no WAL (lag 4 kB), but Patroni would promote it unless another replica is ahead';
    expect(forecast(cluster([stale, member('patroni3')]))).toContain(`ttl; eligible: patroni3 (no lag); ${said}`);
    expect(forecast(cluster([stale]))).toContain(`ttl; ${said}`);
    expect(forecast(cluster([{ ...stale, lagBytes: 2 ** 21 }]))).toContain('no replica is eligible');
  });

  it('is shorter with a shorter ttl and loop_wait', () => {
    const patroni = { ...PATRONI, ttlMs: 20_000, loopWaitMs: 1000, retryTimeoutMs: 3000 };
    expect(forecast(cluster(undefined, { patroni }))).toContain(
      'up to 20 s of it ttl; eligible: patroni2 (no lag), patroni3',
    );
  });

  it('is no length where the new leader waits for the old one', () => {
    const patroni = { ...PATRONI, synchronousMode: true, synchronousModeStrict: true };
    const replicas = [member('patroni2', { role: 'sync_standby' })];
    expect(forecast(cluster(replicas, { patroni }))).toBe(
      'if patroni1 died now: no writes until it is back, and for at least 19 s (synchronous_mode_strict with two ' +
        'members); eligible: patroni2 (no lag)',
    );
  });

  it.each([
    ['no replica is eligible', cluster([member('patroni2', { state: 'stopped' })]), 'not patroni2 (stopped)'],
    ['no replica is eligible', cluster([]), 'there is no replica'],
    ['Patroni is paused', cluster(undefined, { isPaused: true }), 'eligible: patroni2'],
  ])('is no failover where %s', (why, state, candidates) => {
    expect(forecast(state)).toContain(`if patroni1 died now: no failover, ${why}; `);
    expect(forecast(state)).toContain(candidates);
  });

  it('is what happens already where the leader does not answer', () => {
    const { members, ...state } = cluster();
    const silent = members.map((one) => ({ ...one, answers: one.role !== 'leader' }));
    expect(forecast({ ...state, members: silent })).toMatch(
      /^patroni1 is the leader and does not answer: 19 – 44 s without/,
    );
  });

  it('does not claim that nothing takes writes where Patroni is paused, and none for a standby cluster', () => {
    const { members, ...state } = cluster(undefined, { isPaused: true });
    expect(forecast({ ...state, members: members.slice(1) })).toMatch(
      /^no node has the leader key, and Patroni is paused/,
    );
    expect(forecast(cluster(undefined, { isStandbyCluster: true }))).toMatch(/^a standby cluster: .* takes no writes$/);
  });

  it('says so where no node leads', () => {
    const state = cluster();
    expect(forecast({ ...state, members: state.members.slice(1) })).toBe('there is no leader: no node takes writes');
  });
});
