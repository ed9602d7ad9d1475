import { BaselineError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { formatDuration } from '../../core/units.js';
import { sleep, waitFor, type Seen } from '../../core/wait.js';
import type { HistoryEvent, Phase } from '../../history/events.js';
import { isOfLoad } from '../../history/route.js';
import { isRefusedByReplica } from '../../verdict/measure/routes/misroutes.js';
import { wasAbandoned } from '../../verdict/measure/outage/outage.js';
import type { Rates } from '../../scenario/workload/protocol.js';
import type { Workload } from '../../scenario/workload/workload.js';
import type { ClusterView } from '../observe/view.js';
import { stamp, type RunState } from '../run-state.js';

/** Share of the paced load that has to be answered. The judge requires a little less (kinds/baseline.ts). */
const STEADY_SHARE = 0.95;

/** An adaptive load is not lowered beyond this. A lighter one would hardly show a short outage or a lost write. */
const LEAST_PER_SECOND = 10;

/** One miss may be due to a single slow moment. */
const TRIES_BEFORE_LOWERING = 2;

const HINT = 'Try a machine with more cores, or nothing else running on it.';

export interface SteadyOptions {
  /** How long the load has to be steady. */
  forMs: number;
  writesPerSecond: number;
  /** Sets a lower rate of writes. Absent if the load has to stay as it is. */
  lower?: ((writesPerSecond: number) => void) | undefined;
  /** The user does not write the load of a built-in scenario. */
  isBuiltIn?: boolean;
  /** Returns the number of writes answered so far. */
  answered: () => number;
  /** Called at the start of each attempt to measure a steady load. */
  begin: () => void;
  signal: AbortSignal;
  warmUpMs?: number;
  /** Time limit for a steady load, from the call on; `timeout('steady')` by default. */
  withinMs?: number;
}

/** The steady phase of a run. An application's test does not depend on our writer's pace, so it only waits. */
export async function runSteadyPhase(run: RunState, workload: Pick<Workload, 'setRates'>): Promise<void> {
  const { steady, load, adaptiveLoad, isBuiltIn = false, testExpects } = run.options.scenario;
  const { view, signal } = run;
  let loweredLoad: Rates | undefined;
  const begin = (): void =>
    run.record({ kind: 'phase', ...stamp(run, 'runner'), phase: 'steady', ...(loweredLoad && { loweredLoad }) });
  if (testExpects) {
    begin();
    return sleep(steady.ms, signal);
  }
  const lower = (writesPerSecond: number): void => {
    const readsPerSecond = Math.ceil((load.readsPerSecond * writesPerSecond) / load.writesPerSecond);
    loweredLoad = { writesPerSecond, readsPerSecond };
    workload.setRates(loweredLoad);
  };
  const settled = adaptiveLoad ? run.options.findSettledLoad?.() : undefined;
  if (settled !== undefined) lower(settled);
  return awaitSteadyLoad({
    forMs: steady.ms,
    writesPerSecond: settled ?? load.writesPerSecond,
    lower: adaptiveLoad ? lower : undefined,
    isBuiltIn,
    answered: () => view.answered,
    begin,
    signal,
  });
}

/** @throws EnvironmentError when the load has no acknowledged write in time. */
export async function awaitFirstWrite(view: ClusterView, signal: AbortSignal): Promise<void> {
  const look = () =>
    view.firstWriteAt === null
      ? { done: false as const, saw: 'no acknowledged write' }
      : { done: true as const, value: null };
  await waitFor(look, { what: 'the first write of the load', timeoutMs: timeout('firstWrite'), signal });
}

/**
 * Waits for the first successful read of the load. Without one a replica is broken already, and a fault might promote it.
 * @throws EnvironmentError with the error of the reads.
 */
export async function awaitFirstRead({ view, recorder, signal, options }: RunState): Promise<void> {
  if (options.scenario.load.readsPerSecond === 0) return;
  const look = (): Seen<null> => {
    if (view.lastRead.any !== undefined) return { done: true, value: null };
    const reads = recorder.events.filter((event) => event.kind === 'read').filter(isOfLoad);
    return { done: false, saw: reads.findLast((read) => !wasAbandoned(read))?.message ?? 'no answer' };
  };
  await waitFor(look, {
    what: 'the first read of the load',
    timeoutMs: timeout('firstWrite'),
    signal,
    hint: 'No fault was injected. Repair the replicas, or the route for reads.',
  });
}

/**
 * Time for new sessions to fill the server's caches and their own. The baseline begins after it. On two slow cores, all
 * sessions were open 200 ms after the first acknowledged write, and writes took their usual time from then on.
 */
const WARM_UP_MS = 500;

/**
 * Waits until the load has been steady for `forMs`: it is the baseline for what follows. Call it after the first
 * acknowledged write. If the machine is busy for a moment, the measurement starts again, as long as it can end in time.
 * An adaptive load goes on at no more than half of what was sustained instead, and is measured again.
 * @throws BaselineError with the load that was carried. A fault would be judged against a load that never existed.
 */
export async function awaitSteadyLoad(options: SteadyOptions): Promise<void> {
  const { forMs, writesPerSecond, lower, begin, signal, warmUpMs = WARM_UP_MS, withinMs = timeout('steady') } = options;
  const beforeMs = performance.now() + withinMs;
  await sleep(warmUpMs, signal);
  const canLower = lower !== undefined && writesPerSecond > LEAST_PER_SECOND;
  const sustained: number[] = [];
  do {
    begin();
    const { steady, perSecond } = await stretch(options, beforeMs);
    if (steady) return;
    sustained.push(perSecond);
  } while (performance.now() + forMs <= beforeMs && !(canLower && sustained.length >= TRIES_BEFORE_LOWERING));
  const mostPerSecond = Math.max(...sustained);
  if (!canLower)
    throw refuseLoad(mostPerSecond, options, ` (${STEADY_SHARE * 100} % for ${formatDuration(forMs)} are needed)`);
  const lowered = halveRate(writesPerSecond, mostPerSecond / 2);
  lower(lowered);
  return awaitSteadyLoad({ ...options, writesPerSecond: lowered });
}

/** Halves a rate until it is within the limit. Fixed steps give similar machines the same load, so their times compare. */
function halveRate(perSecond: number, limit: number): number {
  const half = Math.round(perSecond / 2);
  if (half <= LEAST_PER_SECOND) return LEAST_PER_SECOND;
  return half <= limit ? half : halveRate(half, limit);
}

function refuseLoad(
  sustained: number,
  { writesPerSecond: asked, isBuiltIn }: Pick<SteadyOptions, 'writesPerSecond' | 'isBuiltIn'>,
  needed = '',
): BaselineError {
  const carried = `this machine sustains ${Math.round(sustained)} of ${asked} writes/s${needed}`;
  const rate = Math.max(LEAST_PER_SECOND, Math.round(sustained / 2));
  const advice = asked > rate && !isBuiltIn ? `. Lower load.writesPerSecond in the scenario to ${rate}` : '';
  return new BaselineError(`${carried}: no fault was injected${advice}`, { hint: HINT });
}

/** Measures the load for `forMs`. If that would end after the deadline, stops there if too many writes are missing. */
async function stretch(options: SteadyOptions, beforeMs: number): Promise<{ steady: boolean; perSecond: number }> {
  const { forMs, writesPerSecond, answered, signal } = options;
  const missingAllowed = ((1 - STEADY_SHARE) * writesPerSecond * forMs) / 1000;
  const startMs = performance.now();
  const before = answered();
  const measure = () => {
    const elapsedMs = performance.now() - startMs;
    const count = answered() - before;
    const steady = (writesPerSecond * elapsedMs) / 1000 - count <= missingAllowed;
    return { steady, perSecond: elapsedMs === 0 ? 0 : (count * 1000) / elapsedMs };
  };
  const untilDeadlineMs = Math.max(0, beforeMs - startMs);
  if (untilDeadlineMs >= forMs) {
    await sleep(forMs, signal);
    return measure();
  }
  await sleep(untilDeadlineMs, signal);
  const soFar = measure();
  if (!soFar.steady) return soFar;
  await sleep(forMs - untilDeadlineMs, signal);
  return measure();
}

/** The judge's 90 %, and room for the time that it takes to journal the fault. */
const BASELINE_SHARE = 0.92;
const LOOK_MS = 20;

interface BaselineOptions extends Pick<SteadyOptions, 'writesPerSecond' | 'isBuiltIn' | 'signal'> {
  /** The history so far, which grows. */
  events: readonly HistoryEvent[];
  leader: string | null;
  now: () => number;
}

/**
 * Holds the first fault back until the load since the start of the steady phase is enough for the judge. The load may
 * have stalled since `awaitSteadyLoad`, while the run waited for the HA loop or prepared the fault.
 * @throws BaselineError if it does not catch up in time.
 */
export async function awaitBaseline(options: BaselineOptions): Promise<void> {
  const { events, leader, now, signal } = options;
  const steady = events.findLast((event): event is Phase => event.kind === 'phase' && event.phase === 'steady');
  const [fromMs, writesPerSecond] = [steady?.t ?? 0, steady?.loweredLoad?.writesPerSecond ?? options.writesPerSecond];
  const isCarried = (event: HistoryEvent) =>
    event.kind === 'write' &&
    event.startMs >= fromMs &&
    isOfLoad(event) &&
    (event.outcome === 'ok' || isRefusedByReplica(event, leader));
  const beforeMs = now() + timeout('steady');
  for (;;) {
    const perSecond = (events.filter(isCarried).length * 1000) / (now() - fromMs);
    if (perSecond >= BASELINE_SHARE * writesPerSecond) return;
    if (now() >= beforeMs) throw refuseLoad(perSecond, { ...options, writesPerSecond });
    await sleep(LOOK_MS, signal);
  }
}
