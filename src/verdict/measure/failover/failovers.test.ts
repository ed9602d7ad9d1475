import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../../history/events.js';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario, steady, STEADY_SCENARIO } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { FIRST, SECOND, TWO_FAILOVERS, twoFailovers } from '../../judge/testing/two-failovers.js';
import { tellRun } from '../../judge/testing/tell-run.js';

/** The events; from a time on, the timelines are those after one more promotion. */
const promotedAt = (fromMs: number, builder: HistoryBuilder): HistoryEvent[] =>
  builder.events().map((event) => {
    if (event.t < fromMs) return event;
    if (event.kind === 'log')
      return { ...event, line: event.line.replace(/(?<=on timeline )\d+/, (old) => `${Number(old) + 1}`) };
    const hasTimeline = 'timeline' in event && typeof event.timeline === 'number';
    return hasTimeline ? { ...event, timeline: (event.timeline ?? 0) + 1 } : event;
  });

const failoversOf = (builder: HistoryBuilder) => judge(TWO_FAILOVERS, builder.events()).failovers;
const without = (kind: string, ...times: number[]) =>
  twoFailovers((builder) => builder.without((event) => event.kind === kind && times.includes(event.t)));

describe('the failovers of a run', () => {
  it('are none where the leader stayed, and the one that timings tells of where it changed once', () => {
    expect(judge(STEADY_SCENARIO, steady().events()).failovers).toEqual([]);
    const { failovers, timings, leader } = judge(scenario(), leaderKill().events());
    const { writeOutageMs, writeOutage, writeOutagePredicted, writeOutageBetween, milestones, phases } = timings;
    const { before: leaderBefore, after: leaderAfter, timelineBefore, timelineAfter } = leader;
    const expected = {
      writeOutageMs,
      writeOutage,
      writeOutagePredicted,
      writeOutageBetween,
      milestones,
      phases,
    };
    expect(failovers).toEqual([{ leaderBefore, leaderAfter, timelineBefore, timelineAfter, ...expected }]);
  });

  it('are told one by one, each with its fault, milestones, phases and outage', () => {
    const [first, second, ...more] = failoversOf(twoFailovers());
    expect(more).toEqual([]);
    for (const [failover, at] of [
      [first, FIRST],
      [second, SECOND],
    ] as const) {
      const { T0, T3, T4, T6, T7, T8 } = failover?.milestones ?? {};
      const times = {
        killed: T0?.atMs,
        keyGone: T3?.atMs,
        keyTaken: T4?.atMs,
        accepting: T6?.atMs,
        up: T7?.atMs,
        firstAck: T8?.atMs,
      };
      expect(times).toEqual(at);
      expect(failover?.writeOutage).toEqual({ fromMs: at.killed - 10, toMs: at.firstAck });
      expect(failover?.phases.detection).toMatchObject({ measuredMs: at.keyGone - at.killed });
    }
    expect(first).toMatchObject({
      leaderBefore: 'patroni1',
      leaderAfter: 'patroni2',
      timelineBefore: 1,
      timelineAfter: 2,
    });
    expect(second).toMatchObject({
      leaderBefore: 'patroni2',
      leaderAfter: 'patroni3',
      timelineBefore: 2,
      timelineAfter: 3,
    });
    expect([first?.milestones.T9?.atMs, second?.milestones.T9?.atMs]).toEqual([60_000, 62_000]);
  });

  it('leave timings to the first one, and the headline to the longest', () => {
    const { timings, failovers, headline, details, verdict, rejoin } = judge(TWO_FAILOVERS, twoFailovers().events());
    expect(verdict).toBe('pass');
    expect(timings.milestones).toEqual(failovers[0]?.milestones);
    expect(timings.phases).toEqual(failovers[0]?.phases);
    expect(timings.writeOutages).toEqual({ count: 2, longestMs: 21_110, totalMs: 42_120 });
    expect(headline).toMatch(/^Writes were down for 21\.1 s\./);
    expect(failovers.map(({ leaderAfter }) => leaderAfter)).toEqual(['patroni2', 'patroni3']);
    expect(rejoin).toMatchObject({ node: 'patroni1', means: 'unknown', ms: 4000 });
    expect(details).toContain('patroni2 took over, then patroni3');
  });

  it('share an outage where the first new leader acknowledged nothing, and it has no first write', () => {
    const builder = twoFailovers((spoilt) =>
      spoilt
        .without(({ kind, t }) => kind === 'write' && t >= FIRST.firstAck && t <= SECOND.killed)
        .fails({ from: FIRST.firstAck, to: SECOND.killed }),
    );
    const [first, second] = failoversOf(builder);
    const whole = { fromMs: FIRST.killed - 10, toMs: SECOND.firstAck };
    expect([first?.writeOutage, second?.writeOutage]).toEqual([whole, whole]);
    expect(first?.milestones).not.toHaveProperty('T8');
    expect(second?.milestones.T8?.atMs).toBe(SECOND.firstAck);
  });

  it('end with one that no node took over from, without the milestones of a new leader', () => {
    const later = (t: number) => t >= SECOND.keyTaken && t < 66_000;
    const builder = twoFailovers((spoilt) =>
      spoilt
        .without(({ kind, t }) => later(t) && ['leader-key', 'write', 'proxy-server', 'log', 'probe'].includes(kind))
        .fails({ from: SECOND.firstAck, to: 66_000 }),
    );
    const result = judge(TWO_FAILOVERS, builder.events());
    expect(result.failovers[1]).toMatchObject({ leaderBefore: 'patroni2', leaderAfter: null, writeOutageMs: null });
    expect(Object.keys(result.failovers[1]?.milestones ?? {}).sort()).toEqual(['T0', 'T1', 'T2', 'T3']);
    expect([result.timings.writeOutages?.count, result.outages[0]?.end]).toEqual([2, 'never']);
    expect(result.headline).toMatch(/when the run ended.* at least 33\.0 s/);
    expect(tellRun(result)).toContain('No node took over from patroni2.');
  });

  it.each([
    ['another node led', 'patroni2'],
    ['the same node led again', 'patroni1'],
  ])('are told as they were where writes stop for good later, after %s', (_what, holder) => {
    const builder = leaderKill()
      .without(({ kind, t }) => kind === 'leader-key' && t === AT.keyTaken)
      .keyPut(AT.keyTaken, holder)
      .without(({ kind, t }) => kind === 'write' && t >= 40_000)
      .fails({ from: 40_000, to: AT.drain });
    const { timings, failovers, headline } = judge(scenario(), builder.events());
    expect(timings).toMatchObject({ writeOutageMs: null, writeOutages: { count: 2 } });
    expect(headline).toMatch(/when the run ended.* at least 21\.1 s/);
    expect([timings.milestones.T1?.atMs, timings.milestones.T8?.atMs]).toEqual([AT.killed - 10, AT.firstAck]);
    const writeOutage = { fromMs: AT.killed - 10, toMs: AT.firstAck };
    expect(failovers).toMatchObject([{ writeOutageMs: 21_110, writeOutage, milestones: timings.milestones }]);
  });

  it('are not mixed up with an earlier outage, after which the same node was promoted again', () => {
    const etcdLoss = { fault: 'kill', target: 'dcs-leader', node: 'etcd1', injection: 2, step: 0 };
    const builder = leaderKill()
      .without(({ kind, t }) => kind === 'write' && t >= 4_000 && t < 6_000)
      .fails({ from: 4_000, to: 6_000 })
      .fault(etcdLoss, { injecting: 3_400, effective: 3_500, healing: 6_400, healed: 6_500 });
    const steps = [
      { fault: 'kill', target: 'dcs-leader', hold: '2s' } as const,
      { heal: 'all' } as const,
      { fault: 'kill', target: 'leader', hold: 'until-failover' } as const,
    ];
    const { timings, checks } = judge(scenario({ steps }, { timeline: 'any' }), promotedAt(6_000, builder));
    expect(timings.writeOutage).toEqual({ fromMs: AT.killed - 10, toMs: AT.firstAck });
    expect(timings.phases.detection?.measuredMs).toBe(AT.keyGone - AT.killed);
    expect(checks.find(({ name }) => name === 'write-outage')?.verdict).toBe('pass');
  });

  it('leave the rejoin of the first leader alone, which follows the next one later', () => {
    const builder = leaderKill()
      .keyDelete(41_000)
      .keyPut(42_000, 'patroni3')
      .without(({ kind, t }) => kind === 'leader-key' && t > AT.finalRead);
    const { rejoin, failovers } = judge(scenario(), promotedAt(42_000, builder));
    expect(rejoin).toMatchObject({ node: 'patroni1', means: 'rewind', ms: AT.streaming - AT.healed });
    expect(failovers[0]?.milestones.T9?.atMs).toBe(AT.streaming);
  });

  it('include a leader that lost the key and took it again', () => {
    const builder = without('leader-key', FIRST.keyTaken).keyPut(FIRST.keyTaken, 'patroni1');
    const [first, second] = failoversOf(builder);
    expect(first).toMatchObject({ leaderBefore: 'patroni1', leaderAfter: 'patroni1' });
    expect(second).toMatchObject({ leaderBefore: 'patroni1', leaderAfter: 'patroni3' });
  });

  it('have no fault where none was in force on the leader that lost the key', () => {
    const second = failoversOf(without('fault', SECOND.killed, SECOND.killed - 50, 55_600, 55_800))[1];
    expect(second).toMatchObject({ leaderAfter: 'patroni3', phases: {}, writeOutagePredicted: null });
    expect(second?.milestones).not.toHaveProperty('T0');
  });
});
