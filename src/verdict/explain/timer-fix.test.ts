import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { judge } from '../judge/judge.js';
import { scenario } from '../judge/testing/cases.js';
import { askWorstCase, FAULT_MS, timeOutage, type Timing } from '../judge/testing/timed-outage.js';

function findFix(rtoMs: number, timing: Timing = {}, builder = timeOutage(timing)) {
  const { causes = [] } = judge(askWorstCase(rtoMs, timing), builder.events());
  return causes.flatMap(({ fixes = [] }) => fixes).find(({ outage }) => outage);
}

const listEdits = (...question: Parameters<typeof findFix>) =>
  findFix(...question)?.edits?.map((edit) =>
    edit.of === 'dynamic' ? `${edit.path[0]}=${edit.value}` : edit.of === 'proxy' && edit.option,
  );

const SWITCHOVER: Timing = {
  step: { fault: 'operation', operation: 'switchover', target: 'leader' },
  keyGone: 1200,
  keyTaken: 1400,
};

/** Patroni notices the crash after 9.3 s, and PostgreSQL then recovers. */
function crash(recoveryMs: number) {
  const step = { fault: 'process', target: 'leader', process: 'postmaster', signal: 'kill', hold: '60s' };
  const timing = { step, keyGone: null, firstWrite: 9300 + recoveryMs };
  const builder = timeOutage(timing).log(FAULT_MS + 9300, 'patroni1', 'crash-recovery');
  return [timing, builder] as const;
}

it.each([
  [36_000, ['downinter', 'fastinter']],
  [28_000, ['downinter', 'fastinter', 'ttl=21', 'loop_wait=3', 'retry_timeout=6', 'failsafe_mode=true']],
])('changes no more than a limit of %i ms needs', (rtoMs, edits) => {
  expect(listEdits(rtoMs)).toEqual(edits);
  expect(findFix(rtoMs)?.outage?.worstMs).toBeLessThan(rtoMs);
});

it('leaves ttl alone after a switchover', () => {
  expect(listEdits(5000, SWITCHOVER)).toEqual(['downinter', 'fastinter', 'inter']);
});

it('shortens loop_wait where Patroni was slow to notice a crash', () => {
  expect(listEdits(8000, ...crash(400))).toEqual(['loop_wait=5']);
  expect(listEdits(9000, ...crash(1400))).toEqual(['loop_wait=5']);
});

it('risks writes only for a recovery that alone misses the limit', () => {
  expect(listEdits(45_000, ...crash(30_000))).toEqual(undefined);
  expect(listEdits(38_000, ...crash(30_000))).not.toContain('primary_start_timeout=0');
  expect(listEdits(25_000, ...crash(30_000))).toEqual(['primary_start_timeout=0']);
});

it('says what remains of a limit that no timers meet', () => {
  const fix = findFix(15_000);
  expect([fix?.set?.[0], fix?.rtoMs]).toEqual(['ttl=20', 26_000]);
  expect(fix?.changes.at(-1)).toContain('20.5 s for the leader key');
});

it('has no fix for time that no timer explains', () => {
  expect(findFix(40_000, { firstWrite: 90_000 })).toBeUndefined();
});

it('has none where only the heal has ended the outage', () => {
  expect(findFix(30_000, { firstWrite: null })).toBeUndefined();
});

it('keeps retry_timeout above an election of the DCS, or shortens that too', () => {
  const { edits = [] } = findFix(30_000, { config: { dcs: { electionMs: 5000 } } }) ?? {};
  expect(edits.find(({ of }) => of === 'hand')?.value).toContain('election timeout');
  expect(edits).toContainEqual({ of: 'dynamic', path: ['retry_timeout'], value: 6 });
});

it('offers no ttl without room for three retries, and a fix is enough or names another limit', async () => {
  const timers = fc.record({ loop: fc.integer({ min: 1, max: 15 }), retry: fc.integer({ min: 3, max: 15 }) });
  const property = fc.property(timers, fc.integer({ min: 10, max: 33 }), ({ loop, retry }, rto) => {
    fc.pre(loop + 2 * retry <= 30);
    const fix = findFix(1000 * rto, { config: { patroni: { loopWaitMs: 1000 * loop, retryTimeoutMs: 1000 * retry } } });
    const read = (name: string) => Number(fix?.set?.find((one) => one.startsWith(name))?.split('=')[1]);
    const leastTtl = Math.max(20, (read('loop_wait') || loop) + 3 * (read('retry_timeout') || retry));
    expect(read('ttl') || Infinity).toBeGreaterThanOrEqual(leastTtl);
    expect(fix?.outage?.worstMs).toBeLessThanOrEqual(fix?.rtoMs ?? 1000 * rto);
  });
  const examples = [
    [{ loop: 10, retry: 5 }, 10],
    [{ loop: 2, retry: 9 }, 10],
  ];
  await fc.assert(property, { seed: 1, numRuns: 20, examples });
});

it('shortens the checks of a silent server too, once a shorter ttl no longer hides them', () => {
  const slowDrop = {
    config: { haproxy: { fastinterMs: 1000, fall: 7, timeoutCheckMs: 5000, timeoutConnectMs: 4000 } },
  };
  expect(listEdits(29_000)).not.toContain('inter');
  expect(listEdits(29_000, slowDrop)).toContain('inter');
});

it('names the shortest safe timers where a run has no limit', () => {
  const asked = scenario({}, { leader: 'any', writeOutage: 'any', timeline: 'any' });
  const { quickest } = judge(asked, timeOutage({ config: { patroni: { retryTimeoutMs: 5000 } } }).events()).timings;
  expect(quickest?.set).toEqual(['ttl=20', 'loop_wait=5']);
});

it("shortens PgBouncer's pause after a restart of its server, if its errors show that pause", () => {
  const step = { fault: 'restart', target: 'haproxy', hold: '20s' };
  const config = {
    route: { name: 'pgbouncer', router: 'pgbouncer-haproxy', write: 'rw', read: 'ro' },
    pgbouncer: { host: 'haproxy', serverLoginRetryMs: 15_000 },
  };
  const timing = { step, node: 'haproxy', config, keyGone: null, firstWrite: 15_000 };
  const failWith = (message: string) => {
    const events = timeOutage(timing)
      .primary('patroni1', { from: 1000, to: 30_000, every: 500 }, 1)
      .events()
      .map((event) => (event.kind === 'config' ? { ...event, ...config } : event))
      .map((event) => (event.kind === 'write' && event.outcome !== 'ok' ? { ...event, message } : event));
    const asked = scenario({ steps: [step] }, { leader: 'stays', writeOutage: '< 10s', timeline: 'any' });
    return judge(asked, events).causes?.[0]?.fixes?.find(({ outage }) => outage)?.edits;
  };
  expect(failWith('server login has been failing (server_login_retry)')).toMatchObject([
    { setting: { name: 'server_login_retry' } },
  ]);
  expect(failWith('connection refused')).toBeUndefined();
});

it("counts the leader's HA loop once if writes have stalled just before the crash", () => {
  const [timing, builder] = crash(400);
  const stalled = builder.without(({ kind, t }) => kind === 'write' && t > FAULT_MS - 700 && t < FAULT_MS - 100);
  const { outages } = judge(
    askWorstCase(8000, timing),
    stalled.fails({ from: FAULT_MS - 600, to: FAULT_MS - 100, every: 100 }).events(),
  );
  expect(outages.flatMap(({ unused }) => unused).filter(({ ms }) => ms > 1000)).toEqual([]);
});
