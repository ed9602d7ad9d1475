import { expect, it } from 'vitest';
import { FIRST_CLIENT_WRITER as writer } from '../../../history/client.js';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';

/** leaderKill with a function that is called every second, and fails from the kill until `backMs`. */
function judgeFunction({ fromMs = 2000, backMs = 40_000, toMs = AT.drain as number }, rtoMs?: number) {
  const base = { unc: 0, src: 'app', client: 'app' };
  const start = { writer, route: 'haproxy', settings: {}, isFunction: true } as const;
  const builder = leaderKill().add({ ...base, kind: 'client-start', t: fromMs - 10, ...start });
  for (let t = fromMs; t <= toMs; t += 1000) {
    const outcome = t > AT.killed && t < backMs ? 'indeterminate' : 'ok';
    builder.add({ ...base, kind: 'client-write', t, startMs: t - 5, seq: t, outcome });
  }
  builder.add({ ...base, kind: 'client-end', t: toMs });
  const { checks, clients } = judge({ ...scenario(), userOptions: { rtoMs } }, builder.events());
  return { verdict: checks.find(({ name }) => name === 'clients')?.verdict, ...clients?.[0] };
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
