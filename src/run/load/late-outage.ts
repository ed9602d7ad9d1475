import { nameWait } from '../../core/open-waits.js';
import { sleep } from '../../core/wait.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { StepContext } from '../steps/run-steps.js';
import { findLimitMs, outlast } from './outlast-rto.js';

/** A sender that has had no answer for this long, and for several of its paces, is down. */
const SILENT_MS = 1000;
const SILENT_PACES = 3;

/**
 * Before the load ends, waits for one more answer to the writes of each route and to the reads, if they still worked
 * when the cluster was found healthy at `wholeMs`. An outage is awaited until its limit is over.
 * Returns whether there was one, after which the cluster may have to recover again.
 */
export async function awaitLateOutage(
  scenario: Scenario,
  { view, clock, signal }: Pick<StepContext, 'view' | 'clock' | 'signal'>,
  wholeMs: number,
): Promise<boolean> {
  const { writesPerSecond, readsPerSecond } = scenario.load;
  const beganMs = clock.now();
  const senders = [
    { perSecond: writesPerSecond, findLastMs: () => view.lastWrite?.t },
    { perSecond: readsPerSecond, findLastMs: () => view.lastRead.any },
    ...view.safeRoutes.map((name) => ({ perSecond: writesPerSecond, findLastMs: () => view.lastOnRoute.get(name)?.t })),
  ];
  const waits = senders.map(async ({ perSecond, findLastMs }) => {
    const silentMs = Math.max(SILENT_MS, (SILENT_PACES * 1000) / perSecond);
    const lastMs = findLastMs();
    if (lastMs === undefined || lastMs < wholeMs - silentMs) return false;
    const endMs = lastMs + Math.max(silentMs, outlast(findLimitMs(scenario), scenario));
    while (clock.now() < endMs && (findLastMs() ?? 0) < beganMs) await sleep(20, signal);
    return clock.now() - lastMs >= silentMs;
  });
  return (await nameWait({ what: 'the end of a late outage' }, () => Promise.all(waits))).includes(true);
}
