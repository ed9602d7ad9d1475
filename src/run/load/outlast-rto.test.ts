import { expect, it, onTestFinished, vi } from 'vitest';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { scenario } from '../../verdict/judge/testing/cases.js';
import { ClusterView } from '../observe/view.js';
import { awaitAnswers, makePatient, outlastOutage, outlastRto } from './outlast-rto.js';

it.each([
  [undefined, '30s', 30_000],
  [20_000, '30s', 30_000],
  [45_000, '30s', 47_000],
  [45_000, '2s', 2000],
  [600_000, '30s', 602_000],
])('with an RTO of %s ms, a timeout of %s becomes %i ms', (rtoMs, statementTimeout, expectedMs) => {
  expect(makePatient(scenario({ userOptions: { rtoMs }, load: { statementTimeout } })).statementTimeout.ms).toBe(
    expectedMs,
  );
});

const RTO = { userOptions: { rtoMs: 45_000 } };
const LOOP = { ttlMs: 20_000, loopWaitMs: 1000 };

/** A run at `fromMs`, whose fault came at 0. `tick` sees each later moment. */
function watch(fromMs: number, tick: (nowMs: number, view: ClusterView) => void = () => undefined, waiting = () => []) {
  // Only the clock below counts, so each pause ends at once.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }).setTimerTickMode('nextTimerAsync');
  onTestFinished(() => void vi.useRealTimers());
  const view = new ClusterView();
  let nowMs = fromMs;
  const now = (): number => {
    nowMs += 50;
    tick(nowMs, view);
    return nowMs;
  };
  const context = { view, clock: { now }, signal: new AbortController().signal, loop: LOOP, listUnanswered: waiting };
  return { view, context: context as never, endS: () => Math.round(nowMs / 1000) };
}

function write(view: ClusterView, t: number, writers: number[], route?: string) {
  for (const writer of writers) view.follow({ kind: 'write', outcome: 'ok', t, writer, route } as never);
}

function failOver(view: ClusterView) {
  view.follow({ kind: 'leader-key', op: 'put', holder: 'patroni1', t: 0 } as never);
  view.follow({ kind: 'leader-key', op: 'put', holder: 'patroni2', t: 22_000 } as never);
}

it.each<[string, Partial<ScenarioInput>, number[], number]>([
  ['ends at once without a limit', { userOptions: {} }, [], 25],
  ['ends when all sessions have written', {}, [0, 1], 25],
  ['outlasts the RTO while one session hangs', {}, [0, 2], 47],
  ['outlasts the RTO with a client', { clients: 'all' }, [0, 1], 47],
])('after a failover at 25 s, the fault %s', async (_name, change, writers, endS) => {
  const run = watch(25_000);
  failOver(run.view);
  write(run.view, 25_000, writers);
  await outlastRto(scenario({ ...RTO, load: { writers: 2 }, ...change }), run.context);
  expect(run.endS()).toBe(endS);
});

it.each([
  ['until it is answered', 35_600, 36],
  ['until it has waited beyond the RTO', Infinity, 50],
])('a connection that has waited since 3 s is awaited %s', async (_name, answeredMs, endS) => {
  let waiting = [3000];
  const run = watch(
    28_000,
    (nowMs) => (waiting = nowMs < answeredMs ? waiting : []),
    () => waiting,
  );
  await awaitAnswers(scenario(RTO), run.context);
  expect(run.endS()).toBe(endS);
});

it.each([
  ['until that route takes writes', 36_000, 36],
  ['until the RTO is over', Infinity, 47],
])('with a second route that is still down, the fault lasts %s', async (_name, backMs, endS) => {
  const asked = scenario({ isWorstCase: true, ...RTO, load: { writers: 1 } });
  for (const outlast of [outlastRto, outlastOutage]) {
    const run = watch(25_000, (nowMs, view) => {
      write(view, nowMs, [0]);
      if (nowMs >= backMs) write(view, nowMs, [1000, 1001, 1002], 'libpq');
    });
    run.view.extraRoutes = ['libpq'];
    await outlast(asked, run.context, false);
    expect(run.endS()).toBe(endS);
  }
});

it('a leader that took writes for 10 s more keeps its fault until the RTO is over for them', async () => {
  const run = watch(30_000);
  write(run.view, 10_000, [0]);
  await outlastOutage(scenario({ isWorstCase: true, ...RTO }), run.context, false);
  expect(run.endS()).toBe(57);
});

it('a fault with a fixed hold lasts until the RTO is over while open sessions hang', async () => {
  const run = watch(30_000, (nowMs, view) => write(view, nowMs, [2]));
  await outlastOutage(scenario({ ...RTO, load: { writers: 2 } }), run.context, false);
  expect(run.endS()).toBe(47);
});

it.each<[string, Partial<ScenarioInput>, number]>([
  ["twice the scenario's limit", {}, 60],
  ['twice the RTO', RTO, 90],
  ['failoverTimeout, if that is sooner', { failoverTimeout: '40s' }, 40],
  ['the RTO, even beyond failoverTimeout', { ...RTO, failoverTimeout: '40s' }, 47],
])('while writes are down, a fault that waits for a failover lasts for %s', async (_name, more, endS) => {
  const run = watch(31_000);
  await outlastOutage(scenario(more, { writeOutage: '< 30s' }), run.context, true);
  expect(run.endS()).toBe(endS);
});

it("a user's cluster is not broken for longer to measure a miss", async () => {
  const run = watch(31_000);
  const asked = scenario(RTO);
  await outlastOutage({ ...asked, stack: { ...asked.stack, project: {} as never } }, run.context, true);
  expect(run.endS()).toBe(31);
});

it.each([
  ['with-outage', [29_000], 35],
  ['with-outage', [], 30],
  ['any', [29_000], 30],
] as const)(
  'without an RTO, hungSessions %s and connections since %j end the run at %i s',
  async (hung, since, endS) => {
    const run = watch(30_000, undefined, () => [...since]);
    await awaitAnswers(scenario({}, { hungSessions: hung }), run.context);
    expect(run.endS()).toBe(endS);
  },
);

function refuse(view: ClusterView, t: number, writer: number) {
  view.follow({ kind: 'write', outcome: 'rejected', t, writer } as never);
}

/** Which of the writers 0 and 1 is refused at each moment. The other one writes. */
const REFUSED = {
  'one writer is refused from 5 s on': () => 0,
  'one writer is refused until 30 s': (nowMs: number) => (nowMs < 30_000 ? 0 : undefined),
  'writers are refused in turn, with pauses': (nowMs: number) =>
    nowMs % 1000 < 500 ? undefined : Math.floor(nowMs / 1000) % 2,
  'writers are refused in turn until 30 s': (nowMs: number) =>
    nowMs < 30_000 ? Math.floor(nowMs / 1000) % 2 : undefined,
  'only a session outside the pool is refused': () => 2,
};

it.each<[keyof typeof REFUSED, Partial<ScenarioInput>, number]>([
  ['one writer is refused from 5 s on', {}, 52],
  ['one writer is refused from 5 s on', { userOptions: {} }, 17],
  ['one writer is refused until 30 s', {}, 32],
  ['writers are refused in turn, with pauses', {}, 63],
  ['writers are refused in turn until 30 s', {}, 32],
  ['only a session outside the pool is refused', {}, 17],
])('where %s, with %j, the wait before a heal and the last one end at %i s', async (name, change, endS) => {
  for (const wait of [outlastOutage, awaitAnswers]) {
    const tick = (nowMs: number, view: ClusterView) => {
      const refused = REFUSED[name](nowMs);
      write(
        view,
        nowMs,
        [0, 1].filter((writer) => writer !== refused),
      );
      if (refused !== undefined) refuse(view, nowMs, refused);
    };
    const run = watch(17_000, tick);
    write(run.view, 4000, [0, 1]);
    for (let ms = 5000; ms <= 17_000; ms += 50) tick(ms, run.view);
    await wait(scenario({ ...RTO, load: { writers: 2 }, ...change }), run.context, false);
    expect(run.endS()).toBe(endS);
  }
});

it('the failures of an ordinary failover do not lengthen its fault', async () => {
  const run = watch(25_000);
  write(run.view, 0, [0, 1]);
  failOver(run.view);
  for (const writer of [0, 1]) refuse(run.view, 24_900, writer);
  write(run.view, 25_000, [0, 1]);
  await outlastRto(scenario({ ...RTO, load: { writers: 2 } }), run.context);
  expect(run.endS()).toBe(25);
});

it("refused writers keep no fault on a user's cluster beyond its plan", async () => {
  const run = watch(25_000);
  write(run.view, 20_000, [0]);
  refuse(run.view, 21_000, 0);
  const asked = scenario({ ...RTO, load: { writers: 1 } });
  await outlastRto({ ...asked, stack: { ...asked.stack, project: {} as never } }, run.context);
  expect(run.endS()).toBe(47);
});

it('with an RTO that is over, a waiting connection is still watched until it counts as hung', async () => {
  const run = watch(60_000, undefined, () => [3000]);
  await awaitAnswers(scenario(RTO), run.context);
  expect(run.endS()).toBe(65);
});
