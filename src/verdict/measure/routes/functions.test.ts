import { describe, expect, it } from 'vitest';
import { FIRST_CLIENT_WRITER as writer } from '../../../history/client.js';
import { judge } from '../../judge/judge.js';
import { upgradeResult } from '../../report/upgrade-result.js';
import { AT, leaderKill, scenario, steady } from '../../judge/testing/cases.js';

interface Options {
  fromMs?: number;
  backMs?: number;
  toMs?: number;
  /** How the call that ends at that time differs. */
  answer?: (t: number) => object;
  builder?: ReturnType<typeof leaderKill>;
  start?: object;
}

/** leaderKill with a function that is called every second, and fails from the kill until `backMs`. */
function judgeFunction(options: Options, rtoMs?: number) {
  const { fromMs = 2000, backMs = 40_000, toMs = AT.drain, answer = () => ({}), builder = leaderKill() } = options;
  const base = { unc: 0, src: 'app', client: 'app' };
  const start = { writer, route: 'haproxy', settings: {}, isFunction: true, usedDatabase: true, ...options.start };
  builder.add({ ...base, kind: 'client-start', t: fromMs - 10, ...start });
  for (let t = fromMs; t <= toMs; t += 1000) {
    const outcome = t > AT.killed && t < backMs ? 'indeterminate' : 'ok';
    builder.add({ ...base, kind: 'client-write', t, startMs: t - 5, seq: t, outcome, ...answer(t) });
  }
  builder.add({ ...base, kind: 'client-end', t: toMs });
  const { checks, clients, causes } = judge({ ...scenario(), userOptions: { rtoMs } }, builder.events());
  const { verdict, reason } = checks.find(({ name }) => name === 'clients') ?? {};
  return { verdict, reason, needsLogs: causes?.some(({ isComplete }) => !isComplete), ...clients?.[0] };
}

it('a function passes although the ledger has none of its rows', () => {
  expect(judgeFunction({})).toMatchObject({ verdict: 'pass', outageMs: 30_000, errors: 29, lost: null });
});

it('it fails if it does not recover, or misses the RTO', () => {
  expect(judgeFunction({ backMs: Infinity })).toMatchObject({ verdict: 'fail', state: 'not-recovered' });
  expect(judgeFunction({}, 25_000)).toMatchObject({ verdict: 'fail', state: 'recovered' });
});

it('one that starts after the last fault is judged from its own start', () => {
  const fromMs = AT.drain - 4000;
  expect(judgeFunction({ fromMs, backMs: 0 })).toMatchObject({ verdict: 'pass', outageMs: 0, intervalMs: 1000 });
});

it('one that was stopped before the fault proves nothing', () => {
  expect(judgeFunction({ toMs: 8000 })).toMatchObject({ verdict: 'inconclusive', state: 'unknown' });
});

describe('a function whose answers may say nothing about the database', () => {
  const succeedAt = (atMs: number) => (t: number) => (t === atMs ? { outcome: 'ok' } : {});

  it.each([
    ['never fails', { backMs: 0 }, 'inconclusive'],
    ['never fails, but only reads', { backMs: 0, start: { isReadOnly: true, usedDatabase: undefined } }, 'pass'],
    ['hides one error in the middle of the outage', { answer: succeedAt(20_000) }, 'inconclusive'],
    ['succeeds as soon as the new leader takes writes', { backMs: 31_000 }, 'pass'],
    [
      'retries until it succeeds',
      { backMs: 0, answer: (t: number) => (t > AT.killed && t < 31_000 ? { t: 31_200 } : {}) },
      'pass',
    ],
    [
      'sends nothing in a run without an outage',
      { backMs: 0, builder: steady(), start: { usedDatabase: false } },
      'inconclusive',
    ],
    ['sends statements in a run without an outage', { backMs: 0, builder: steady() }, 'pass'],
  ])('and that %s', (_name, options, verdict) => {
    const { verdict: found, doubt } = judgeFunction(options);
    expect([found, doubt?.kind]).toEqual([verdict, verdict === 'pass' ? undefined : 'unused']);
  });

  it.each([
    ['haproxy', 'inconclusive'],
    ['libpq', 'pass'],
  ])('and that works through %s while HAProxy is dead and the probe pauses its writes', (route, verdict) => {
    const builder = steady()
      .without(({ kind, t }) => (kind === 'write' || kind === 'direct-write') && t > 10_000 && t < 15_000)
      .fails({ from: 10_005, to: 15_000 })
      .add({ kind: 'container', t: 10_000, unc: 0, src: 'docker', node: 'haproxy1', action: 'die' });
    expect(judgeFunction({ backMs: 0, builder, start: { route } }).verdict).toBe(verdict);
  });

  it('and beside which a replica goes on refusing statements', () => {
    const builder = leaderKill();
    const error = {
      node: 'patroni1',
      message: 'cannot execute INSERT in a read-only transaction',
      statement: 'INSERT',
    };
    for (let t = 33_000; t < AT.drain; t += 1000)
      builder.add({ kind: 'statement-error', t: t - 2, unc: 0, src: 'log', count: 1, ...error });
    expect(judgeFunction({ backMs: 32_000, builder })).toMatchObject({
      verdict: 'inconclusive',
      doubt: { kind: 'shared-errors' },
    });
  });
});

it.each<[string, Record<string, string | number>, string]>([
  ['keeps-failing', { message: 'timeout exceeded when trying to connect' }, 'drivers.md#recommended-settings'],
  ['closed', { message: 'Cannot use a pool after calling end on the pool' }, 'onTestFinished'],
  ['read-only', { code: '25006', message: 'cannot execute INSERT' }, '25006'],
  ['request-hangs', { outcome: 'unanswered', t: AT.drain }, 'drivers.md#recommended-settings'],
])('one that stays down has the cause %s, from what it did since the cluster was back', (kind, late, remedy) => {
  const answer = (t: number) => (t > AT.firstAck ? late : { message: 'read ECONNRESET' });
  const client = judgeFunction({ backMs: Infinity, answer });
  expect(client).toMatchObject({ verdict: 'fail', needsLogs: false, usualError: late['message'] ?? 'read ECONNRESET' });
  expect(client.cause).toMatchObject({ kind, remedy: expect.stringContaining(remedy) as string });
  expect(client.reason).toContain('taken writes for 13.9 s');
});

it("a stored result keeps the doubt that it has among a service's fields", () => {
  const doubt = { kind: 'unused', text: 'text', remedy: 'remedy' };
  const stored = { ...judge(scenario(), leaderKill().events()), clients: [{ service: { request: 'GET /', doubt } }] };
  expect(upgradeResult(stored as never).clients).toEqual([{ service: { request: 'GET /' }, doubt }]);
});
