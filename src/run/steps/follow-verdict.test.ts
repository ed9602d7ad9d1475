import { describe, expect, it } from 'vitest';
import type { HistoryEvent, NewEvent } from '../../history/events.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { judge } from '../../verdict/judge/judge.js';
import { scenario, steady } from '../../verdict/judge/testing/cases.js';
import type { HistoryBuilder } from '../../verdict/judge/testing/history.js';
import { askWorstCase, FAULT_MS, timeOutage } from '../../verdict/judge/testing/timed-outage.js';
import { awaitCondition } from './conditions.js';
import { VerdictFollower } from './follow-verdict.js';

/** Plays a history in steps of 5 s, and returns the first second after the fault at which the runner may stop waiting. */
async function findDecidedS(asked: Scenario, builder: HistoryBuilder): Promise<number | undefined> {
  const all = builder.events();
  const events: HistoryEvent[] = [];
  let nowMs = FAULT_MS;
  const follower = new VerdictFollower(asked, { events }, { now: () => nowMs }, { ttlMs: 30_000, loopWaitMs: 10_000 });
  for (; nowMs < (all.find((one) => one.kind === 'phase' && one.phase === 'drain')?.t ?? 0); nowMs += 5000) {
    const next = all.slice(events.length).filter(({ t }) => t <= nowMs);
    events.push(...next);
    for (const event of next) follower.follow(event);
    if (await follower.isDecided()) return (nowMs - FAULT_MS) / 1000;
  }
  return undefined;
}

/** A node takes the key after 30 s, and the proxy never leads there. */
const unrouted = () =>
  timeOutage({ firstWrite: null, healing: 100_000 }).without(({ kind, t }) => kind === 'proxy-server' && t > FAULT_MS);
const member = (t: number, state: string): NewEvent => {
  return { kind: 'member', t: FAULT_MS + t, unc: 0, src: 'rest', node: 'patroni3', reachable: true, state };
};

describe('the runner may stop waiting', () => {
  it.each([
    ['once the limit is missed', 58_000, 60],
    ['only when Patroni has had time to act', 5000, 50],
    ['never within the limit', 600_000, undefined],
  ])('%s', async (_when, rtoMs, seconds) => {
    expect(await findDecidedS(askWorstCase(rtoMs), unrouted())).toBe(seconds);
  });

  it('only when nothing new has happened for a while, although a crash loop goes on', async () => {
    const looping = unrouted();
    for (let ms = 45_000; ms < 100_000; ms += 4000)
      looping.add(member(ms, 'starting')).add(member(ms + 2000, 'stopped'));
    expect(await findDecidedS(askWorstCase(5000), looping)).toBe(65);
  });

  it('only when a rewind is over', async () => {
    const log = (ms: number, tag: 'rewind-start' | 'rewind-done'): NewEvent => {
      return { kind: 'log', t: FAULT_MS + ms, unc: 0, src: 'log', node: 'patroni3', tag, text: '' } as NewEvent;
    };
    const rewinding = unrouted()
      .add(log(31_000, 'rewind-start'))
      .add(log(33_000, 'rewind-start'))
      .add(log(68_000, 'rewind-done'));
    expect(await findDecidedS(askWorstCase(5000), rewinding)).toBe(85);
  });

  it('only when a node whose rewind failed has had two more attempts', async () => {
    const stuck = unrouted().log(FAULT_MS + 45_000, 'patroni3', 'rewind-failed');
    expect(await findDecidedS(askWorstCase(5000), stuck)).toBe(85);
  });

  it.each([
    ['never while writes are back and the old leader may still rejoin', {}, undefined],
    ['although the old leader is not back, if writes are not either', { firstWrite: null }, 60],
  ])('%s', async (_when, timing, seconds) => {
    const isEnd = ({ kind }: NewEvent) => ['phase', 'final-read', 'leftovers'].includes(kind);
    const slow = timeOutage({ healing: 40_000, ...timing })
      .without((event) => isEnd(event) && event.t > FAULT_MS)
      .add({ ...member(39_000, 'stopping'), node: 'patroni1' } as NewEvent)
      .phase('recover', FAULT_MS + 40_000)
      .phase('drain', FAULT_MS + 100_000);
    if (seconds === undefined)
      slow.acks({ from: FAULT_MS + 46_000, to: FAULT_MS + 100_000, every: 100, node: 'patroni2', timeline: 2 });
    expect(await findDecidedS(askWorstCase(30_000), slow)).toBe(seconds);
  });

  it('soon after a switchover was refused', async () => {
    const steps = [{ fault: 'operation', operation: 'switchover', target: 'leader' } as const];
    const refused = steady()
      .without(({ kind, t }) => kind === 'phase' && t > FAULT_MS)
      .phase('drain', 100_000)
      .fault({ fault: 'operation', target: 'leader', node: 'patroni1', outcome: 'refused' }, { effective: FAULT_MS });
    expect(await findDecidedS(scenario({ steps }, { writeOutage: 'any' }), refused)).toBe(20);
  });
});

it('a wait that is cut short says so, and so do the checks that needed it', async () => {
  const builder = timeOutage({ keyGone: null, firstWrite: null, healing: 50_000 });
  const context = {
    clock: { now: () => 59_000 },
    record: (event: NewEvent) => void builder.add(event),
    signal: new AbortController().signal,
    isDecided: () => Promise.resolve(true),
  };
  expect(await awaitCondition('failover', 'failover', () => ({ done: false, saw: 'no leader' }), context)).toBe(false);
  const { verdict, checks } = judge(
    askWorstCase(45_000, {}, { expect: { leader: 'changes', writeOutage: 'any' } }),
    builder.events(),
  );
  const reasons = Object.fromEntries(checks.map((check) => [check.name, `${check.verdict}: ${check.reason}`]));
  expect(verdict).toBe('fail');
  expect(reasons['write-outage']).toMatch(/^fail: Writes were down for at least 55\.\d s, but --rto allows at most 45/);
  expect(reasons['leader']).toMatch(/^inconclusive: it was cut short/);
});
