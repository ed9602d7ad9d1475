import { describe, expect, it } from 'vitest';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { judge } from './judge.js';
import { AT, leaderKill, scenario } from './testing/cases.js';
import { unanswered } from './testing/changes.js';
import type { HistoryBuilder } from './testing/history.js';

type Expect = Partial<ScenarioInput['expect']>;

const BUSY = { from: AT.killed, to: AT.drain };
const late = () => leaderKill().loopDelay({ from: 30_000, to: 31_500, every: 500 }, 2_500);

function listNotes({ checks }: ReturnType<typeof judge>): string[] {
  return checks.filter(({ isNote }) => isNote).map(({ name }) => name);
}

describe('a doubt about the measurement', () => {
  const under = (writeOutage: string, builder: HistoryBuilder, more: Expect = {}) =>
    judge(scenario({}, { writeOutage, ...more }), builder.machine(BUSY).events());
  /** The killed leader refuses its probes, as a real one does. */
  const dead = (builder: HistoryBuilder) =>
    builder.probes('patroni1', { from: 10_100, to: AT.streaming }, { outcome: 'rejected', code: 'ECONNREFUSED' });

  it.each<[string, () => HistoryBuilder, string]>([
    ['the harness was late', () => dead(late()), 'harness-health'],
    ['the harness had too many connections', () => leaderKill().connections(12_000, { held: 24 }), 'harness-load'],
    ['a standby did not answer its probe', () => unanswered('patroni3'), 'observation'],
    ['the proxy was not observed', () => leaderKill().gap('haproxy-stats', 20_000, 24_000), 'observation'],
    ['the DCS was not observed', () => leaderKill().gap('etcd-watch', 20_000, 24_000), 'observation'],
  ])('leaves an upper bound that held: %s', (_what, build, note) => {
    const result = under('< 30s', build());
    expect([result.verdict, result.cause, listNotes(result)]).toEqual(['pass', null, [note]]);
  });

  it.each<[string, string, () => HistoryBuilder, Expect]>([
    ['an upper bound within the lateness', '< 22s', () => dead(late()).loopDelay({ from: 9_500, to: 10_500 }, 950), {}],
    ['a lower bound, with a late harness', '> 15s', () => dead(late()), {}],
    ['a lower bound, with too many connections', '> 15s', () => leaderKill().connections(12_000, { held: 24 }), {}],
    ['a prediction, without the DCS', 'predicted', () => leaderKill().gap('etcd-watch', 20_000, 24_000), {}],
    ['a count of failed writes', 'any', () => dead(late()), { failedWrites: '< 9000' }],
    ['a stall in which the old leader may have taken writes', 'any', late, {}],
    ['a lateness that was not recorded', 'any', () => leaderKill().without(({ kind }) => kind === 'loop-delay'), {}],
  ])('leaves undecided %s', (_what, limit, build, more) => {
    expect(under(limit, build(), more).verdict).toBe('inconclusive');
  });

  it('leaves undecided whether a silent old leader took stale writes', () => {
    const silent = leaderKill()
      .probes('patroni1', { from: 33_600, to: 37_000, every: 1000 }, { outcome: 'rejected', code: 'TIMEOUT' })
      .primary('patroni1', { from: 33_000, to: 33_001 }, 1)
      .without((event) => event.kind === 'direct-write' && event.t === 33_000);
    expect(under('any', silent).cause).toMatch(/^Probe of patroni1 was blind/);
  });
});

describe("an application's test", () => {
  const asTest = (builder: HistoryBuilder, asked: Expect = {}) => {
    const expected = { leader: 'any', writeOutage: 'any', timeline: 'any', ...asked } as const;
    return judge(scenario({ testExpects: Object.keys(asked) }, expected), builder.machine(BUSY).events());
  };
  const unread = (node: string) => leaderKill().without((event) => event.kind === 'final-read' && event.node === node);
  const slow = () =>
    leaderKill()
      .without(({ kind }) => kind === 'run-start')
      .start({ writesPerSecond: 140 });

  it('passes although our writer was slow, unlike a scenario', () => {
    const result = asTest(slow(), { leader: 'changes', writeOutage: '< 30s' });
    expect([result.verdict, listNotes(result)]).toEqual(['pass', ['baseline']]);
    expect(judge(scenario(), slow().events()).verdict).toBe('inconclusive');
  });

  it('passes although a busy machine kept a replica from its last read', () => {
    const result = asTest(unread('patroni3'));
    expect([result.verdict, listNotes(result)]).toEqual(['pass', ['convergence']]);
  });

  it.each<[string, () => HistoryBuilder, Expect, string]>([
    ['lost writes', () => leaderKill({ lost: 5 }), {}, 'fail'],
    ['an outage that is too long for its own limit', leaderKill, { writeOutage: '< 20.8s' }, 'inconclusive'],
    ['a limit that its ttl rules out', leaderKill, { writeOutage: '< 10s' }, 'fail'],
    ['a leader that could not be read', () => unread('patroni2'), {}, 'inconclusive'],
    ['no direct write', () => leaderKill().without(({ kind }) => kind === 'direct-write'), {}, 'inconclusive'],
    [
      'a fault that took no effect',
      () => leaderKill().without((event) => event.kind === 'fault' && event.stage === 'effective'),
      {},
      'inconclusive',
    ],
  ])('is not green with %s', (_what, build, asked, verdict) => {
    expect(asTest(build(), asked).verdict).toBe(verdict);
  });

  it('needs a write before the fault', () => {
    const result = asTest(leaderKill().without(({ kind, t }) => kind === 'write' && t < AT.killed));
    expect(listNotes(result)).toEqual([]);
  });
});

it('judges a lowered load by its own rate, says so, and marks its times', () => {
  const loweredLoad = { writesPerSecond: 100, readsPerSecond: 50 };
  const builder = leaderKill()
    .without(({ kind }) => kind === 'run-start')
    .start({ writesPerSecond: 400 })
    .add({ kind: 'phase', t: AT.steady, unc: 0, src: 'runner', phase: 'steady', loweredLoad });
  const { verdict, details, timings } = judge(scenario(), builder.events());
  expect([verdict, timings.loweredWritesPerSecond, timings.isMachineBusy]).toEqual(['pass', 100, undefined]);
  expect(details).toContain('The load was lowered from 400 to 100 writes/s');
});
