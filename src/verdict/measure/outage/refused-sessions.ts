import { findMax } from '../../../core/extremes.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import type { Analysis } from '../analysis.js';
import { findFreeingHeal } from './endless.js';
import { findOutages, type TimedRequest } from './find-outages.js';
import { wasAbandoned } from './outage.js';
import type { OutageEnd } from './record.js';
import { STEADY_MS } from './recovery.js';

/** The requests of each session of a pool, in order of time. */
type Sessions = readonly (readonly TimedRequest[])[];

/** The times in which some sessions of a pool kept failing, whether the same ones or in turn. */
export function listRefusedTimes(sessions: Sessions, times: { faultMs: number; endMs: number }): Interval[] {
  const gaps = findOutages(sessions.flat(), { failingMs: 0, silentMs: Infinity }, times.endMs);
  const inTurn = join(gaps, STEADY_MS);
  return join([...inTurn, ...sessions.flatMap(listRepeatedFailures)], 0).filter(({ toMs }) => toMs > times.faultMs);
}

/** Joins the times that overlap, or are less than `pauseMs` apart. */
function join(times: readonly Interval[], pauseMs: number): Interval[] {
  const joined: Interval[] = [];
  for (const { fromMs, toMs } of times.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = joined.at(-1);
    if (last && fromMs - last.toMs < pauseMs) last.toMs = Math.max(last.toMs, toMs);
    else joined.push({ fromMs, toMs });
  }
  return joined;
}

/** From the first to the last of a session's failures in a row. Its back-off or its timeout may set them far apart. */
function listRepeatedFailures(requests: readonly TimedRequest[]): Interval[] {
  const repeats: Interval[] = [];
  let open: Interval | undefined;
  for (const request of requests) {
    if (request.outcome === 'ok') open = undefined;
    else if (wasAbandoned(request)) continue;
    else if (open) open.toMs = request.startMs;
    else repeats.push((open = { fromMs: request.t, toMs: request.t }));
  }
  return repeats.filter((one) => durationOf(one) > 0);
}

/**
 * Returns such a time with its `end`, unless the failures ended by themselves. A session that pauses after a failure is
 * not back yet, so the last failure may come well before the heal that ended them.
 */
export function addRefusalEnd(
  { fromMs, toMs }: Interval,
  sessions: Sessions,
  analysis: Analysis,
): Interval & { end: OutageEnd | undefined } {
  const returnsMs = sessions.flatMap((requests) => {
    const last = requests.findLastIndex(({ t }) => t <= toMs);
    if (last < 0 || requests[last]?.outcome === 'ok') return [];
    return requests.slice(last).find(({ outcome }) => outcome === 'ok')?.t ?? Infinity;
  });
  const backMs = findMax([toMs, ...returnsMs]);
  // Once the RTO is over, the run heals without waiting to see whether sessions that fail in turn have stopped.
  const isGivenUp = toMs - fromMs > (analysis.scenario.userOptions?.rtoMs ?? Infinity);
  const heal = findFreeingHeal([{ fromMs, toMs: Math.max(backMs, isGivenUp ? toMs + STEADY_MS : 0) }], analysis);
  if (heal) return { fromMs, toMs: Math.max(toMs, Math.min(backMs, heal.healMs)), end: heal };
  return { fromMs, toMs, end: backMs === Infinity ? { kind: 'cut-short' } : undefined };
}
