import { trackWaits, type OpenWaits, type Wait } from '../../core/open-waits.js';
import type { RunPhase } from '../../history/events.js';
import { stamp, type RunState } from '../run-state.js';

/** A run says what it waits for when it has neither acted nor announced anything for this long. */
const SILENCE_MS = 15_000;
/** The same wait is announced again this much later. */
const REPEAT_MS = 30_000;
const LOOK_MS = 500;
/** A younger wait is mostly one look of an older one. */
const LEAST_AGE_MS = 2500;

/** What a run waits for while no code has named a wait. */
const OF_PHASE: Readonly<Record<RunPhase, string>> = {
  'bring-up': 'the cluster and the load to start',
  steady: 'the load to run steadily before the first step',
  faults: "the scenario's steps",
  recover: 'the cluster and its clients to recover',
  drain: 'the last writes to reach every node',
  'final-read': 'the last read of the data',
  'tear-down': 'the clean-up',
};

/** Does `work`, and records the innermost wait whenever the run has been silent for 15 s. */
export async function announceWaits<T>(
  run: Pick<RunState, 'clock' | 'record' | 'recorder'>,
  work: () => Promise<T>,
): Promise<T> {
  const open: OpenWaits = new Map();
  let ofPhase: [Wait, number] = [{ what: 'the checks before the start' }, performance.now()];
  let spokeMs = performance.now();
  let namedMs = -Infinity;
  let announced: Wait | undefined;
  run.recorder.subscribe((event) => {
    if (event.kind === 'phase') ofPhase = [{ what: OF_PHASE[event.phase] }, performance.now()];
    if (event.kind === 'fault' || event.kind === 'step' || event.kind === 'data-progress') spokeMs = performance.now();
  });
  const timer = setInterval(() => {
    const nowMs = performance.now();
    const named = [...open].findLast(([, ms]) => nowMs - ms >= LEAST_AGE_MS);
    if (named) namedMs = nowMs;
    const [wait, beganMs] = named ?? ofPhase;
    // The next wait may be about to get its name.
    if (!named && nowMs - Math.max(namedMs, beganMs) <= LEAST_AGE_MS + LOOK_MS) return;
    if (nowMs - spokeMs < (wait === announced ? REPEAT_MS : SILENCE_MS)) return;
    [announced, spokeMs] = [wait, nowMs];
    const { t, ...source } = stamp(run, 'runner');
    run.record({ kind: 'waiting', t, ...source, fromMs: t - (nowMs - beganMs), ...wait });
  }, LOOK_MS);
  try {
    return await trackWaits(open, work);
  } finally {
    clearInterval(timer);
  }
}
