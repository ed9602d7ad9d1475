import { expect, it } from 'vitest';
import type { NewEvent } from '../../history/events.js';
import { scenario } from '../../verdict/judge/testing/cases.js';
import { awaitCondition } from './conditions.js';
import { runRounds, type StepContext } from './run-steps.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

it('a failover that is waited for in a step of its own counts from the last fault, in each round', async () => {
  const { steps, rounds } = scenario({
    steps: [{ fault: 'kill', target: 'leader' }, { wait: 'until-failover' }],
    rounds: 2,
  });
  const events: NewEvent[] = [];
  const clock = { now: () => performance.now() };
  const view = { lastLeader: 'patroni1', leader: 'patroni1', lastWrite: null as object | null, lastPrimary: null };
  const failover = () => {
    view.leader = view.leader === 'patroni1' ? 'patroni2' : 'patroni1';
    view.lastWrite = { t: clock.now() + 1, node: view.leader };
    return Promise.resolve();
  };
  const context: StepContext = {
    injector: { inject: failover, awaitArmed: () => Promise.resolve() },
    actions: { heal: () => Promise.resolve() },
    view,
    clock,
    record: (event: NewEvent) => void events.push(event),
    signal: new AbortController().signal,
    awaitRecovered: () => awaitCondition('recovered', 'recovered', () => ({ done: true, value: 'whole' }), context),
  } as unknown as StepContext;
  await runRounds({ steps, rounds }, context);
  const waits = events.flatMap((event) => (event.kind === 'waited' ? [[event.what, event.reached]] : []));
  expect(waits).toEqual([
    ['failover', true],
    ['recovered', true],
    ['failover', true],
  ]);
});

it.each([
  ['ends with the first write after its start', 300, 300],
  ['lasts its whole length while the last write is an earlier one', undefined, 1000],
])('a wait while writes are down %s', async (_name, backMs, expectedMs) => {
  simulateTime();
  const { steps } = scenario({ steps: [{ wait: '1s', whileDown: true }] });
  // Each look at the view takes 100 ms on this clock.
  let nowMs = 0;
  const view = {
    get lastWrite() {
      nowMs += 100;
      return { t: nowMs >= (backMs ?? Infinity) ? nowMs : 0 };
    },
  };
  const injector = { awaitArmed: () => Promise.resolve() };
  const context = { view, injector, clock: { now: () => nowMs }, signal: new AbortController().signal };
  await runRounds({ steps, rounds: 1 }, context as unknown as StepContext);
  expect(nowMs).toBe(expectedMs);
});

it('holds a fault for its whole length from the cycle in which Patroni meets it', async () => {
  const { steps } = scenario({ steps: [{ fault: 'pause', target: 'all-dcs', hold: '50ms' }] });
  const metMs = performance.now() + 200;
  const context = {
    injector: { inject: () => Promise.resolve(), awaitArmed: () => Promise.resolve() },
    aimer: { findMeetingMs: () => metMs },
    view: {},
    clock: { now: () => performance.now() },
    signal: new AbortController().signal,
  };
  await runRounds({ steps, rounds: 1 }, context as unknown as StepContext);
  expect(performance.now()).toBeGreaterThan(metMs + 45);
});

it('holds a fault only for what is left of its time, once a slow proof has come', async () => {
  const { steps } = scenario({ steps: [{ fault: 'partition', target: 'leader', hold: '1min' }] });
  const clock = { now: () => 60_000 };
  const context = {
    injector: { inject: () => Promise.resolve(10), awaitArmed: () => Promise.resolve() },
    view: {},
    clock,
    signal: AbortSignal.timeout(2000),
  };
  await expect(runRounds({ steps, rounds: 1 }, context as unknown as StepContext)).resolves.toBeUndefined();
});

it.each([
  [true, ['read', 'inject', 'inject', 'heal', 'read', 'inject']],
  [false, ['read', 'inject', 'inject', 'heal', 'read']],
])('reads a new leader before a fault while none lasts, and with the answer %s does %j', async (isSound, expected) => {
  const cut = { fault: 'partition', target: 'leader', hold: '1ms' } as const;
  const { steps } = scenario({ steps: [cut, { ...cut, target: 'replica' }, { heal: 'all' }, cut] });
  const done: string[] = [];
  const injector = {
    hasLastingFault: false,
    awaitArmed: () => Promise.resolve(),
    inject: () => void (done.push('inject'), (injector.hasLastingFault = true)),
  };
  const context = {
    ...{ injector, view: {}, clock: { now: () => 0 } },
    actions: { heal: () => void (done.push('heal'), (injector.hasLastingFault = false)) },
    readNewLeader: () => Promise.resolve(done.push('read') === 1 || isSound),
  };
  await runRounds({ steps, rounds: 1 }, context as unknown as StepContext);
  expect(done).toEqual(expected);
});

it.each([
  ['ends at once after a refusal', {}, 'Patroni has refused the operation'],
  [
    'goes on if the leader had begun to hand over',
    { demotedAt: new Map([['patroni1', 2]]) },
    'patroni1 has the leader key',
  ],
])('the wait for a switchover %s', async (_name, seen, saw) => {
  const { steps } = scenario({
    steps: [{ fault: 'operation', operation: 'switchover', target: 'leader', hold: 'until-failover' }],
  });
  const events: NewEvent[] = [];
  const context = {
    injector: { inject: () => Promise.resolve(), awaitArmed: () => Promise.resolve() },
    view: { leader: 'patroni1', lastWrite: null, lastPrimary: null, refusedAt: 2, demotedAt: new Map(), ...seen },
    clock: { now: () => 1 },
    record: (event: NewEvent) => void events.push(event),
    signal: new AbortController().signal,
    timeouts: { failover: 0 },
  };
  await runRounds({ steps, rounds: 1 }, context as unknown as StepContext);
  expect(events).toMatchObject([{ kind: 'waited', what: 'failover', reached: false, saw }]);
});

const LOCK = { id: 'lock', sql: 'LOCK t', undo: 'SELECT 1' };
const OTHER = { id: 'other', sql: 'SELECT 1', undo: 'SELECT 1' };

// Each command takes 6 s.
it.each([
  ['a step with an undo', [LOCK, { sql: 'SELECT 1' }, { heal: 'all' }], ['hold', 'heal all']],
  ['a command in the background', [{ sql: 'LOCK t', background: true }, { sql: 'SELECT 1' }], ['hold']],
  ['a brief step', [LOCK, { heal: 'all' }], ['heal all']],
  ['steps that no heal ends', [{ sql: 'SELECT 1' }, { sql: 'SELECT 1' }], []],
  ['each step by itself', [LOCK, OTHER, { heal: 'other' }, { heal: 'lock' }], ['heal other', 'hold', 'heal lock']],
])('before a heal, waits for the writes as it fits %s', async (_what, written, expected) => {
  const calls: string[] = [];
  let nowMs = 0;
  const cluster = { topology: { accounts: { app: {}, superuser: {} }, nodes: [] }, credentials: {}, nodes: [] };
  const action = { cluster, nodes: [{}], runCommand: () => Promise.resolve((nowMs += 6000)) };
  const context = {
    injector: { awaitArmed: () => Promise.resolve() },
    actions: {
      prepare: () => Promise.resolve(action),
      heal: (what: string) => Promise.resolve(calls.push(`heal ${what}`)),
    },
    view: {},
    clock: { now: () => nowMs },
    signal: new AbortController().signal,
    outlastOutage: () => Promise.resolve(calls.push('hold')),
  };
  await runRounds({ steps: scenario({ steps: written }).steps, rounds: 1 }, context as unknown as StepContext);
  expect(calls).toEqual(expected);
});
