import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import type { RunResult } from '../../src/judge/run-result.js';
import { exampleRun } from '../../src/report/testing/example.js';
import type { WorkerMessage, Order } from './support/worker.js';
import type { Planned } from './support/queue.js';
import { Schedule, type ScheduleEnvironment } from './support/schedule.js';

const RUN_MS = 15;
const planned = (name: string, ms = 20): Planned => ({
  name,
  stack: 'usual',
  settings: 'fast',
  fresh: false,
  bringsUp: false,
  planted: false,
  ms,
});

/** Workers without processes. Each run takes RUN_MS and ends as `ending` returns for the number of earlier runs. */
class HandMade implements ScheduleEnvironment {
  readonly begun: string[] = [];
  /** Scenarios whose stack must not come up during the run before. */
  readonly notAhead: string[] = [];
  readonly lookEveryMs = 2;
  most = 0;
  started = 0;
  pressure = 0;
  load = 1;
  /** What a worker says of new sessions during the run of a scenario. */
  newSessionMs: (name: string) => number | undefined = () => undefined;
  private workers = 0;

  constructor(
    private readonly ending: (name: string, before: number) => RunResult['verdict'] | 'crash' = () => 'pass',
  ) {}

  readMachine = () => ({ pressure: this.pressure, load: this.load, niced: 0 });
  wasDisturbed = ({ verdict }: RunResult) => verdict === 'inconclusive';

  startWorker = (listen: (message: WorkerMessage) => void) => {
    this.workers += 1;
    this.started += 1;
    this.most = Math.max(this.most, this.workers);
    const called = new AbortController();
    const isCalledOff = () => called.signal.aborted;
    const orders: Order[] = [];
    const next = async (newSessionMs?: number): Promise<Order> => {
      listen({ kind: 'ask', newSessionMs });
      while (orders.length === 0) await sleep(1);
      return orders.shift() ?? { kind: 'end' };
    };
    const work = async () => {
      await sleep(1);
      let order = await next();
      while (order.kind === 'run' && !isCalledOff()) {
        const before = this.begun.filter((name) => order.kind === 'run' && name === order.name).length;
        this.begun.push(order.name);
        if (!order.mayBringUpAhead) this.notAhead.push(order.name);
        // Asks for the next order during the run, like a real worker.
        const following = next(this.newSessionMs(order.name));
        await sleep(RUN_MS, undefined, { signal: called.signal }).catch(() => undefined);
        const verdict = isCalledOff() ? 'inconclusive' : this.ending(order.name, before);
        if (verdict === 'crash') return;
        listen({ kind: 'done', name: order.name, result: { ...exampleRun().result, verdict } });
        order = isCalledOff() ? { kind: 'end' } : await following;
      }
    };
    const ended = work().finally(() => (this.workers -= 1));
    return {
      order: (order: Order) => void orders.push(order),
      interrupt: () => called.abort(),
      ended,
      story: 'broken',
    };
  };
}

const names = ['a', 'b', 'c', 'd', 'e', 'f'];
const verdictsOf = async (schedule: Schedule) =>
  Promise.all(names.map((name) => schedule.resultOf(name).then(({ verdict }) => verdict, String)));
const newSchedule = (made: HandMade, options = { most: () => 3, fixed: true }) =>
  new Schedule(
    names.map((name) => planned(name)),
    options,
    made,
  );

describe('the schedule', () => {
  it('has every scenario run once, on as many workers as are asked for', async () => {
    const made = new HandMade();
    const schedule = newSchedule(made);
    await schedule.run();
    expect(await verdictsOf(schedule)).toEqual(names.map(() => 'pass'));
    expect(made.begun.toSorted()).toEqual(names);
    expect(made.most).toBe(3);
    expect(schedule.tally.map(({ again }) => again)).toEqual(names.map(() => ''));
  });

  it('has what was disturbed made again at the end, twice at most, and lists it with the reason', async () => {
    const made = new HandMade((name, before) =>
      name === 'b' || (name === 'c' && before === 0) ? 'inconclusive' : name === 'd' ? 'fail' : 'pass',
    );
    const schedule = newSchedule(made);
    await schedule.run();
    expect(await verdictsOf(schedule)).toEqual(['pass', 'inconclusive', 'pass', 'fail', 'pass', 'pass']);
    expect(made.begun.slice(0, 6).toSorted()).toEqual(names);
    expect(made.begun.slice(6).toSorted()).toEqual(['b', 'b', 'c']);
    const again = schedule.tally.filter((one) => one.again !== '');
    expect(again.map(({ again: why }) => why)).toEqual(Array(3).fill('the machine was saturated'));
    expect(Math.max(...schedule.tally.slice(-3).map(({ workers }) => workers))).toBeLessThanOrEqual(2);
    expect(schedule.tally.at(-1)).toMatchObject({ name: 'b', workers: 1 });
  });

  it('repeats first what can use the stack that is up, and brings no stack up beside a repeat', async () => {
    const made = new HandMade((name, before) => (name !== 'c' && before === 0 ? 'inconclusive' : 'pass'));
    const plans = [
      planned('a', 30),
      planned('d'),
      { ...planned('b', 30), stack: 'lab' },
      { ...planned('c'), stack: 'lab' },
    ];
    await new Schedule(plans, { most: () => 1, fixed: true }, made).run();
    expect(made.begun).toEqual(['a', 'd', 'b', 'c', 'b', 'a', 'd']);
    expect(made.notAhead).toEqual(['a', 'd']);
  });

  it('repeats no run that has a verdict, although the machine was saturated', async () => {
    const made = new HandMade((name, before) => (name === 'a' && before === 0 ? 'fail' : 'pass'));
    made.wasDisturbed = () => true;
    const schedule = new Schedule(
      [planned('a'), { ...planned('b'), planted: true }],
      { most: () => 2, fixed: true },
      made,
    );
    await schedule.run();
    expect(made.begun.toSorted()).toEqual(['a', 'b']);
    expect(await schedule.resultOf('a')).toMatchObject({ verdict: 'fail' });
    expect(await schedule.resultOf('b')).toMatchObject({ verdict: 'pass' });
  });

  it('says what a worker printed that ended without a result; the others go on', async () => {
    const made = new HandMade((name) => (name === 'c' ? 'crash' : 'pass'));
    const schedule = newSchedule(made);
    await schedule.run();
    expect(await verdictsOf(schedule)).toEqual(
      names.map((name) => (name === 'c' ? 'Error: no run of c:\nbroken' : 'pass')),
    );
  });

  it('calls off what runs where the machine has tipped over, and has it made again when it is at rest', async () => {
    vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    let nowMs = 0;
    // Each sample takes a second.
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 1000));
    const made = new HandMade();
    const schedule = newSchedule(made, { most: () => 2, fixed: false });
    [made.pressure, made.load] = [1, 30];
    const over = schedule.run();
    while (!schedule.tally.some(({ again }) => again !== '')) await sleep(1);
    [made.pressure, made.load] = [0.1, 1];
    await over;
    vi.restoreAllMocks();
    expect(await verdictsOf(schedule)).toEqual(names.map(() => 'pass'));
    const again = schedule.tally.filter((one) => one.again !== '');
    expect(again.map(({ again: why }) => why)).toEqual(['called off, the machine had tipped over']);
    expect(made.begun).toHaveLength(names.length + 1);
  });

  it('has one stack until a run on the most common stack has shown that new sessions are cheap', async () => {
    vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    const isPooled = (name: string) => name > 'c';
    const plans = names.map((name) => ({ ...planned(name), stack: isPooled(name) ? 'pooled' : 'usual' }));
    const stacksWith = async (newSessionMs: number) => {
      const made = new HandMade();
      made.newSessionMs = (name) => (isPooled(name) ? 5 : newSessionMs);
      await new Schedule(plans, { most: (ms) => (ms > 30 ? 1 : 3), fixed: true }, made).run();
      expect(made.begun.toSorted()).toEqual(names);
      return made.most;
    };
    expect([await stacksWith(60), await stacksWith(11)]).toEqual([1, 3]);
    vi.restoreAllMocks();
  });

  it('ends one worker for one stack less, though it is still in its run when the others ask', async () => {
    const made = new HandMade();
    const plans = Array.from({ length: 15 }, (_, index) => planned(`run${index}`));
    await new Schedule(plans, { most: () => (made.begun.length < 3 ? 3 : 2), fixed: true }, made).run();
    expect(made.begun).toHaveLength(plans.length);
    expect(made.started).toBe(3);
  });

  it('gives up with the reason where no worker comes up', async () => {
    const ended = Promise.resolve();
    const made: ScheduleEnvironment = {
      startWorker: () => ({ order: () => undefined, interrupt: () => undefined, ended, story: 'no engine' }),
      readMachine: () => ({ pressure: 0, load: 0, niced: 0 }),
      wasDisturbed: () => false,
      lookEveryMs: 1,
    };
    const schedule = new Schedule([planned('a')], { most: () => 1, fixed: true }, made);
    await schedule.run();
    await expect(schedule.resultOf('a')).rejects.toThrow('3 workers in a row did not come up:\nno engine');
  });
});
