import { raiseOwnPriority } from '../../core/priority.js';
import { sleep } from '../../core/wait.js';
import { withNormalPriority } from '../../docker/engine-priority.js';
import { longestUnseenMs } from '../../judge/outage.js';
import { DEFAULT_TOPOLOGY } from '../../scenario/schema.js';
import { DEFAULT_LOAD, withStack } from './bench-stack.js';

/** Lets the load settle, and its last events arrive. */
const SETTLE_MS = 1000;

const upAndDown = (lowShares: boolean) => withStack(() => Promise.resolve(), {}, DEFAULT_TOPOLOGY, lowShares);

/** The engine has low priority only if set-up has started it. */
const VARIANTS: Readonly<Record<string, () => Promise<void>>> = {
  'as in the suite': () => upAndDown(true),
  'without low CPU shares': () => upAndDown(false),
  'without low engine priority': () => withNormalPriority(() => upAndDown(true)),
};

export interface Disturbance {
  name: string;
  /** For each round, the longest time between two acknowledged writes of a measured stack. */
  gapsMs: number[];
  /** For each round, bring-up and tear-down of the third stack. */
  tookMs: number[];
  /** Rounds with a gap that the judge would call an outage. */
  outages: number;
}

/**
 * Measures what CPU shares and engine priority are worth, by leaving each out. Two stacks are under load, as in the
 * suite, while a third comes up and is taken down. The variants take turns.
 */
export async function measureNeighbours(rounds: number): Promise<Disturbance[]> {
  raiseOwnPriority();
  const rows = Object.keys(VARIANTS).map((name): Disturbance => ({ name, gapsMs: [], tookMs: [], outages: 0 }));
  const outageMs = longestUnseenMs(1000 / DEFAULT_LOAD.writesPerSecond);
  let longestMs = 0;
  const inTurns = async () => {
    await sleep(SETTLE_MS);
    for (const row of Array.from({ length: rounds }, () => rows).flat()) {
      longestMs = 0;
      const startMs = performance.now();
      await VARIANTS[row.name]?.();
      row.tookMs.push(performance.now() - startMs);
      await sleep(SETTLE_MS);
      row.gapsMs.push(longestMs);
      if (longestMs > outageMs) row.outages += 1;
    }
  };
  const onGap = (ms: number) => (longestMs = Math.max(longestMs, ms));
  await underLoad(onGap, () => underLoad(onGap, inTurns));
  return rows;
}

/** Runs `work` beside a stack under load. Calls `onGap` with the time in ms between each two acknowledged writes. */
function underLoad(onGap: (ms: number) => void, work: () => Promise<void>): Promise<void> {
  return withStack(async (stack) => {
    let lastMs: number | undefined;
    const workload = await stack.load((event) => {
      if (event.kind !== 'write' || event.outcome !== 'ok') return;
      onGap(event.t - (lastMs ?? event.t));
      lastMs = event.t;
    });
    try {
      await work();
    } finally {
      await workload.kill();
    }
  });
}
