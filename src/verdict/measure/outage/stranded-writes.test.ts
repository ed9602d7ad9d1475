import { expect, it } from 'vitest';
import { FIRST_CLIENT_WRITER } from '../../../history/client.js';
import { judge } from '../../judge/judge.js';
import { askWorstCase, FAULT_MS, timeOutage } from '../../judge/testing/timed-outage.js';

/** At worst the address arrives after 20.5 s for the key, 2.2 s for the election and `intervalMs` for vip-manager. */
function moveAddress(intervalMs: number) {
  const route = { name: 'vip-manager', router: 'vip-manager', write: '10.0.0.99:5432', read: '10.0.0.99:5432' };
  const config = { route, patroni: { ttlMs: 20_000, loopWaitMs: 2000 }, vip: { vipManagerIntervalMs: intervalMs } };
  const builder = timeOutage({ config, keyGone: 20_000, firstWrite: 23_100, healing: 58_000 });
  const move = (t: number, node: string, held: boolean) =>
    builder.add({ kind: 'vip', t, unc: 0, src: 'vip', node, address: '10.0.0.99', held });
  move(600, 'patroni1', true);
  move(FAULT_MS + 100, 'patroni1', false);
  move(FAULT_MS + 23_000, 'patroni2', true);
  return builder;
}

function judgeHang({ rtoMs = 40_000, intervalMs = 5000, hangMs = 26_600, more = {} }) {
  const builder = moveAddress(intervalMs);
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

/** A client one of whose requests hangs from the fault on, while the others are back with the address. */
function judgeClient(entry: object, { rtoMs = 40_000, intervalMs = 5000, hangMs = 26_600, settings = {} }) {
  const builder = moveAddress(intervalMs);
  const base = { unc: 0, src: 'shop', client: 'shop' };
  const service = 'url' in entry && { service: { request: 'GET /', checksData: false, proofRequests: 10 } };
  const start = { t: 900, writer: FIRST_CLIENT_WRITER, route: 'vip-manager', settings, ...service };
  builder.add({ ...base, kind: 'client-start', ...start });
  const request = { ...base, kind: 'client-write' } as const;
  for (let t = 1100; t < 73_000; t += 200)
    if (t < FAULT_MS || t > FAULT_MS + 23_100) builder.add({ ...request, startMs: t - 5, t, seq: t, outcome: 'ok' });
  builder.add({ ...request, startMs: FAULT_MS, t: FAULT_MS + hangMs, seq: 0, outcome: 'indeterminate' });
  builder.add({ ...base, kind: 'client-end', t: 73_000, healthyMs: 69_000 });
  const present = { [FIRST_CLIENT_WRITER]: [[1, 73_000]] };
  const events = builder
    .events()
    .map((one) => (one.kind === 'final-read' ? { ...one, present: { ...one.present, ...present } } : one));
  const { checks, outages } = judge(
    askWorstCase(rtoMs, {}, { clients: ['psycopg', { name: 'shop', ...entry }] }),
    events,
  );
  const record = outages.find(({ kind, sender }) => kind === 'sessions' && sender === 'shop');
  return [checks.find(({ name }) => name === 'clients')?.verdict, record?.worstMs];
}

it.each([
  [{}, 'fail', 56_100],
  [{ hangMs: 54_900 }, 'fail', 56_100],
  [{ rtoMs: 60_000 }, 'pass', 56_100],
  [{ intervalMs: 1000 }, 'pass', 27_940],
  [{ settings: { socketTimeout: 30 } }, 'pass', 30_000],
  [{ hangMs: 23_200 }, 'pass', undefined],
])('a driver behind the address, with %j, gets a %s', (seen, verdict, worstMs) => {
  expect(judgeClient({ driver: 'pgjdbc' }, seen)).toEqual([verdict, worstMs]);
});

it.each([
  [{}, 'inconclusive'],
  [{ hangMs: 54_900 }, 'fail'],
  [{ rtoMs: 60_000 }, 'pass'],
  [{ intervalMs: 1000 }, 'pass'],
])('a service with unknown timeouts, with %j, is %s', (seen, verdict) => {
  expect(judgeClient({ url: 'http://127.0.0.1:8080/' }, seen)[0]).toBe(verdict);
});
