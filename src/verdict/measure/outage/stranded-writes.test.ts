import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { askWorstCase, FAULT_MS, timeOutage } from '../../judge/testing/timed-outage.js';

/** At worst the address arrives after 20.5 s for the key, 2.2 s for the election and `intervalMs` for vip-manager. */
function judgeHang({ rtoMs = 40_000, intervalMs = 5000, hangMs = 26_600, more = {} }) {
  const route = { name: 'vip-manager', router: 'vip-manager', write: '10.0.0.99:5432', read: '10.0.0.99:5432' };
  const config = { route, patroni: { ttlMs: 20_000, loopWaitMs: 2000 }, vip: { vipManagerIntervalMs: intervalMs } };
  const builder = timeOutage({ config, keyGone: 20_000, firstWrite: 23_100, healing: 58_000 });
  const move = (t: number, node: string, held: boolean) =>
    builder.add({ kind: 'vip', t, unc: 0, src: 'vip', node, address: '10.0.0.99', held });
  move(600, 'patroni1', true);
  move(FAULT_MS + 100, 'patroni1', false);
  move(FAULT_MS + 23_000, 'patroni2', true);
  const failed = builder.events().find(({ kind, outcome }) => kind === 'write' && outcome !== 'ok');
  const hang = { startMs: FAULT_MS, t: FAULT_MS + hangMs, stage: 'execute', code: 'ECONNRESET' };
  builder.add({ ...failed, ...hang, writer: 0, seq: 1e6, outcome: 'indeterminate' });
  const events = builder
    .events()
    .map((one) => (one.kind === 'run-start' ? { ...one, load: { ...one.load, writers: 10 } } : one));
  const { checks, outages, remedy } = judge(askWorstCase(rtoMs, {}, more), events);
  const { verdict } = checks.find(({ name }) => name === 'hung-sessions') ?? {};
  return { verdict, worstMs: Math.round(outages.find(({ kind }) => kind === 'sessions')?.worstMs), remedy };
}

it.each([23_200, 26_600, 54_900])(
  'a session that was reset after %i ms waits at worst for the next retransmission',
  (hangMs) => {
    const remedy = expect.stringContaining('tcp_user_timeout') as string;
    expect(judgeHang({ hangMs })).toEqual({ verdict: 'fail', worstMs: 56_100, remedy });
    expect(judgeHang({ hangMs, rtoMs: 60_000 }).verdict).toBe('pass');
  },
);

it('passes where the address always arrives before the earlier retransmission', () => {
  expect(judgeHang({ intervalMs: 1000 })).toMatchObject({ verdict: 'pass', worstMs: 27_940 });
});

it('waits no longer than a timeout of its own', () => {
  expect(judgeHang({ more: { load: { statementTimeout: '28s' } } })).toMatchObject({
    verdict: 'pass',
    worstMs: 28_000,
  });
});
