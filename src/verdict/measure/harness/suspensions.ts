import { totalOf, type Interval } from '../../../core/interval.js';
import { formatDuration } from '../../../core/units.js';
import type { HistoryEvent } from '../../../history/events.js';

/** A shorter silence is a stall, whose lateness the measurements allow for. */
const LEAST_MS = 3000;
/** The harness reports its own delay and the machine's load more often than this. */
const USUAL_MS = 1500;
/** The events that our own timers and our own load bring about. Logs and the engine's events have others' times. */
const SIGNS_OF_LIFE = new Set<HistoryEvent['kind']>(['loop-delay', 'machine', 'write', 'read', 'aborted']);

/**
 * Returns the times in which all of patroni-chaos stood still, as after SIGSTOP or on a paused virtual machine.
 * `nowMs` is the present of a run that is still going on.
 */
export function findSuspensions(events: readonly HistoryEvent[], nowMs?: number): Interval[] {
  const signs = events.filter(({ kind }) => SIGNS_OF_LIFE.has(kind)).sort((a, b) => a.t - b.t);
  const suspensions: Interval[] = [];
  let [fromMs, reportedMs] = [0, -Infinity];
  for (const { kind, t } of nowMs === undefined ? signs : [...signs, { kind: 'now', t: nowMs }]) {
    // Without a recent report, the observers were not running.
    if (t - fromMs >= LEAST_MS && fromMs - reportedMs <= USUAL_MS) suspensions.push({ fromMs, toMs: t });
    if (kind === 'loop-delay' || kind === 'machine') reportedMs = t;
    fromMs = t;
  }
  return suspensions;
}

export function describeSuspensions(suspensions: readonly Interval[]): string {
  return `patroni-chaos was suspended for ${formatDuration(totalOf(suspensions))}`;
}
