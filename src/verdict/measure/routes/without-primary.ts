import { findMin } from '../../../core/extremes.js';
import { durationOf, overlapMs, type Interval } from '../../../core/interval.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';

/** The parts of the load's outages in which no node took a direct write either. */
export function listTimesWithoutPrimary({ facts, outage }: Analysis): Interval[] {
  const taken = facts.directWrites.filter(({ outcome }) => outcome === 'ok');
  return outage.all.flatMap(({ fromMs, toMs }) => {
    const endsMs = [...taken.map(({ t }) => t).filter((ms) => ms > fromMs && ms < toMs), toMs];
    return endsMs.flatMap((endMs, index) => {
      const gap = { fromMs: endsMs[index - 1] ?? fromMs, toMs: endMs };
      const primary = taken.findLast(({ t }) => t <= gap.fromMs)?.target;
      const closedMs = primary === undefined ? gap.fromMs : findClosedMs(primary, gap, facts);
      return closedMs < endMs ? { fromMs: Math.max(gap.fromMs, closedMs), toMs: endMs } : [];
    });
  });
}

/**
 * From when the node took no writes in that gap; Infinity if it was seen as a primary, and refused or held none. The
 * probe also leaves gaps by pausing its writes (workload/own-wal.ts).
 */
function findClosedMs(node: string, gap: Interval, { probes, directWrites }: Facts): number {
  const attempts = [...probes, ...directWrites].filter(
    ({ target, startMs, t }) => target === node && t > gap.fromMs && startMs < gap.toMs,
  );
  const signs = attempts.filter(
    ({ outcome, inRecovery, startMs, t }) =>
      outcome !== 'ok' || inRecovery || overlapMs({ fromMs: startMs, toMs: t }, gap) > durationOf(gap) / 2,
  );
  return attempts.length === 0 ? gap.fromMs : findMin(signs.map(({ startMs }) => startMs));
}
