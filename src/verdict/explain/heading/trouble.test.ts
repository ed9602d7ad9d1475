import { describe, expect, it } from 'vitest';
import { createRemovalError } from '../../../core/removal.js';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { withClient } from '../../judge/testing/red-clients.js';
import { findRemoval } from '../../measure/harness/removal.js';

const BASE = { unc: 0, src: 'runner' };
const FAILED = { ...BASE, kind: 'aborted', reason: 'error', code: 'X', message: 'the disk is full' } as const;
const run = (builder: HistoryBuilder, asked = scenario()) => judge(asked, builder.events());

describe('a container that is removed', () => {
  const destroy = (t: number) => ({ ...BASE, kind: 'container', action: 'destroy', node: 'patroni1', t }) as const;

  it('ends the run as an error that names it, whatever the cluster and the test did afterwards', () => {
    const result = run(
      leaderKill({ lost: 5 })
        .add(destroy(AT.killed + 1000))
        .add({ ...BASE, kind: 'test-failed', t: AT.firstAck, errors: [{ message: 'no node' }] }),
    );
    expect(result.verdict).toBe('error');
    expect(result.checks.filter(({ verdict }) => verdict === 'fail')).toEqual([]);
    expect(result.headline).toContain('removed the container of patroni1');
  });
  it("is an error too if it was a client's, which therefore did not recover", () => {
    const { code, message } = createRemovalError('the client shop');
    const builder = withClient({ backMs: null, broke: { problem: 'was removed from outside', lastLines: [] } })
      .without(({ t }) => t > AT.drain)
      .add({ ...FAILED, t: AT.drain, code, message });
    const result = run(builder);
    expect([result.verdict, result.checks.filter(({ verdict }) => verdict === 'fail')]).toEqual(['error', []]);
    expect(result.headline).toContain('removed the container of the client shop');
  });
  it('is no trouble in the tear-down', () => {
    expect(run(leaderKill().add(destroy(AT.end + 1))).verdict).toBe('pass');
  });
  it.each([
    ['patroni1', AT.killed + 2000, false],
    ['patroni2', AT.killed + 2000, true],
    ['patroni1', AT.killed + 500, true],
  ])('is ours only during an upgrade of that node (%s, until %i ms)', (node, effective, isRemoval) => {
    const upgrade = { fault: 'minor-upgrade', target: node, node, injection: 2 };
    const builder = leaderKill().fault(upgrade, { injecting: AT.killed + 100, effective });
    expect(findRemoval(builder.add(destroy(AT.killed + 1000)).events()) !== undefined).toBe(isRemoval);
  });
});

describe('a suspended harness', () => {
  const suspend = (builder: HistoryBuilder, fromMs: number, toMs: number) =>
    builder.without(({ kind, t }) => ['write', 'read', 'loop-delay'].includes(kind) && t > fromMs && t < toMs);
  const lenient = scenario({}, { writeOutage: '< 60s' });

  it.each([4000, 20_000])('gives no outage and no pass after %i ms, however loose the limit is', (ms) => {
    const result = run(suspend(leaderKill(), 11_000, 11_000 + ms), lenient);
    expect(result).toMatchObject({ verdict: 'inconclusive', outages: [], timings: { writeOutageMs: null } });
    expect(result.harness.suspensions).toEqual([{ fromMs: 11_000, toMs: 11_000 + ms }]);
    expect(result.headline).toMatch(/^patroni-chaos was suspended for/);
  });
  it('excuses no lost write', () => {
    expect(run(suspend(leaderKill({ lost: 5 }), 11_000, 21_000), lenient).verdict).toBe('fail');
  });
  it('is not one whose load merely hangs', () => {
    const result = run(leaderKill({ during: (builder) => builder }), lenient);
    expect([result.verdict, result.harness.suspensions]).toEqual(['pass', undefined]);
  });
  it('is the cause where the load before the fault seemed too light', () => {
    const message = 'this machine sustains 1 of 20 writes/s';
    const aborted = { ...FAILED, t: 29_000, reason: 'inconclusive', code: 'BASELINE_NOT_REACHED', message } as const;
    const { cause } = run(
      leaderKill()
        .without(({ t }) => t > 9000)
        .add(aborted),
    );
    expect(cause).toBe('patroni-chaos was suspended for 20.0 s.');
  });
});

it.each([
  [AT.killed - 500, 'The run ended before its fault: the disk is full.'],
  [AT.firstAck + 500, 'The run ended early: the disk is full.'],
])('an error at %i ms is the heading, and no outage is', (atMs, headline) => {
  const builder = leaderKill()
    .without(({ t }) => t > atMs)
    .add({ ...FAILED, t: atMs });
  expect(run(builder)).toMatchObject({ verdict: 'error', headline });
});

it.each([
  ['is undecided if the run did not wait for it', true, 'inconclusive'],
  ['fails if the run waited in vain', false, 'fail'],
])('an outage that begins just before the end %s', (_what, reached, verdict) => {
  const waited = { ...BASE, kind: 'waited', what: 'recovered', fromMs: AT.healed, saw: '', reached } as const;
  const builder = leaderKill({
    ledger: (all) => all.without(({ kind, t }) => kind === 'write' && t > 42_000).fails({ from: 42_005, to: AT.drain }),
  }).add({ ...waited, t: reached ? AT.streaming : AT.drain });
  const { checks } = run(builder, scenario({ userOptions: { rtoMs: 30_000 } }));
  expect(checks.find(({ name }) => name === 'write-outage')?.verdict).toBe(verdict);
});

it('a run that only the files fail says that it had no fault', () => {
  const aborted = { ...FAILED, t: 4000, reason: 'inconclusive', code: 'BASELINE_NOT_REACHED' } as const;
  const builder = leaderKill()
    .without(({ t }) => t > 4000)
    .add(aborted);
  const warnings = [
    { rule: 'virtual-ip', lines: [], text: 'it is stuck', remedy: '', rulesOut: 'rto' as const, symptoms: [] },
  ];
  expect(run(builder, scenario({ userOptions: { rtoMs: 30_000 }, filesSay: { warnings, doubts: [] } }))).toMatchObject({
    verdict: 'fail',
    headline: expect.stringMatching(/RTO of 30 s\..* before its fault\.$/) as string,
  });
});
