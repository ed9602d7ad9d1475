import { sleep, waitFor } from '../../core/wait.js';
import { timeout } from '../../core/timeouts.js';
import type { FaultStep } from '../../scenario/file/schema.js';
import { findNextCycleMs } from '../../verdict/measure/failover/harmless-cut.js';
import type { StepContext } from './run-steps.js';

/** The leader's HA loop, as a lengthened fault needs it. */
export interface HaLoop {
  loopWaitMs: number;
  retryTimeoutMs: number;
  ttlMs: number;
  /** Waits for the end of a cycle in which that leader has renewed its key, and returns its time. */
  awaitCycle: (leader: string, signal: AbortSignal) => Promise<number>;
}

/** A fault begins this long before the cycle that it aims at, to allow for a slower injection than the last. */
const SLACK_MS = 700;
/** Until the first injection has shown how long one takes. */
const USUAL_INJECTION_MS = 500;
/** A machine that misses the cycle this often will not hit it. */
const MOST_MISSES = 5;
/** A fault goes on for about this long once its heal has been asked for. */
const USUAL_HEAL_MS = 1000;

/**
 * When to ask for each heal: so that the first fault lasts a third of retry_timeout, and the last one ttl. They grow in
 * tenths of retry_timeout, but by at least half a second.
 */
export function listCutLengths({ retryTimeoutMs, ttlMs }: Pick<HaLoop, 'retryTimeoutMs' | 'ttlMs'>): number[] {
  const firstMs = Math.max(0, Math.round(retryTimeoutMs / 3) - USUAL_HEAL_MS);
  const stepMs = Math.max(500, retryTimeoutMs / 10);
  return Array.from({ length: 1 + Math.floor((ttlMs - firstMs) / stepMs) }, (_, index) => firstMs + index * stepMs);
}

/**
 * Injects and heals a fault again and again, each time for longer, until the leader is demoted. Each begins just before
 * an HA cycle. That is the worst moment: the leader needs its DCS at once, and its key is at its oldest.
 */
export async function lengthenFault(step: FaultStep, number: number | undefined, context: StepContext): Promise<void> {
  const { view, clock, signal, injector, actions, loop, record } = context;
  const [leader, beganMs] = [view.leader, clock.now()];
  if (leader === null) return;
  const isDemoted = (): boolean => view.leader !== leader || (view.demotedAt.get(leader) ?? 0) > beganMs;
  const lengths = listCutLengths(loop);
  let injectionMs = USUAL_INJECTION_MS;
  let misses = 0;
  for (;;) {
    const cycleMs = await awaitCycleUnless(isDemoted, leader, context);
    if (cycleMs === null) return;
    record({ kind: 'ha-cycle', t: cycleMs, unc: 0, src: 'runner', node: leader });
    const [lengthMs] = lengths;
    if (lengthMs === undefined || misses === MOST_MISSES) return;

    const aheadMs = injectionMs + Math.min(SLACK_MS, loop.loopWaitMs / 2);
    const aimedMs = findNextCycleMs(cycleMs, loop.loopWaitMs, clock.now() + aheadMs);
    await sleep(Math.max(0, aimedMs - aheadMs - clock.now()), signal);
    const askedMs = clock.now();
    await injector.inject(step, number);
    injectionMs = view.lastFaultAt - askedMs;

    const hitMs = findNextCycleMs(cycleMs, loop.loopWaitMs, view.lastFaultAt);
    // A fault that has just missed a cycle would last for a whole loop_wait more.
    const hasMissed = hitMs - view.lastFaultAt > 2 * SLACK_MS;
    if (hasMissed) misses += 1;
    else await sleep(Math.max(0, hitMs + (lengths.shift() ?? 0) - clock.now()), signal);

    // The cycle that the fault has held up ends late, so it does not tell when the next one begins.
    await Promise.all([awaitCycleUnless(isDemoted, leader, context), actions.heal('all')]);
    if (isDemoted() || !(await context.awaitRecovered())) return;
  }
}

/** The end of the leader's next HA cycle; null if it is demoted first. */
async function awaitCycleUnless(
  isDemoted: () => boolean,
  leader: string,
  context: StepContext,
): Promise<number | null> {
  const over = new AbortController();
  const signal = AbortSignal.any([context.signal, over.signal]);
  const demotion = waitFor(() => (isDemoted() ? { done: true, value: null } : { done: false, saw: 'none' }), {
    what: `an HA cycle of ${leader}, or its demotion`,
    timeoutMs: timeout('failover'),
    intervalMs: 100,
    signal,
  });
  try {
    return await Promise.race([demotion, context.loop.awaitCycle(leader, signal)]);
  } finally {
    over.abort();
  }
}
