import { formatBound, formatDuration } from '../../../core/units.js';
import type { Facts } from '../events/facts.js';
import type { Injection } from '../events/injections.js';
import type { HarmlessCut } from '../results.js';

/** Patroni logs the end of a cycle up to this long after it has renewed its key. */
const CYCLE_MS = 100;

/** The end of the first HA cycle that begins after `afterMs`, by the end of an earlier one. Patroni keeps its pace. */
export function findNextCycleMs(endedMs: number, loopWaitMs: number, afterMs: number): number {
  return endedMs + loopWaitMs * Math.ceil((afterMs + CYCLE_MS - endedMs) / loopWaitMs);
}

/** What a fault with `repeat: until-demotion` has shown; null for a run without one. */
export function measureHarmlessCut(facts: Facts, injections: readonly Injection[]): HarmlessCut | null {
  const cuts = injections.filter(({ step, beside }) => step?.repeat !== undefined && beside === undefined);
  const [first] = cuts;
  if (!first || !facts.config) return null;
  const { loopWaitMs, retryTimeoutMs } = facts.config.patroni;
  const demotedMs = findDemotionMs(facts, first);
  const harmless = cuts.flatMap(({ beganMs, effective, healing }) => {
    const before = facts.haCycles.findLast(({ t }) => t <= beganMs);
    if (!before || !effective || !healing || healing.lapse !== undefined) return [];
    // Patroni may give up only in the cycle after the heal.
    const isSurvived = facts.haCycles.some(({ t }) => t > healing.t && t < demotedMs);
    const lengthMs = healing.t - findNextCycleMs(before.t, loopWaitMs, effective.t);
    return isSurvived && lengthMs > 0 ? [lengthMs] : [];
  });
  const last = cuts.findLast(({ beganMs }) => beganMs < demotedMs);
  const isDemoted = Number.isFinite(demotedMs);
  return {
    longestMs: harmless.length === 0 ? null : Math.max(...harmless),
    demotedByMs: isDemoted && last?.healed && last.effective ? last.healed.t - last.effective.t : null,
    predictedMs: retryTimeoutMs,
    cuts: cuts.length,
  };
}

/** Infinity if the node has stayed the leader since that fault. */
function findDemotionMs({ logs, leaderKeys }: Facts, { node, beganMs }: Injection): number {
  const logged = logs.find((line) => line.t > beganMs && line.node === node && line.tag === 'demoting');
  const lost = leaderKeys.find(({ t, holder, op }) => t > beganMs && (op === 'delete' || holder !== node));
  return Math.min(logged?.t ?? Infinity, lost?.t ?? Infinity);
}

/** The first cut is planned for a third of retry_timeout, and begins up to this long before its cycle. */
const FIRST_CUT_SLACK_MS = 1400;

/** Without a harmless cut, only a demotion by a first cut of the planned length is a result. */
export function isCutMeasured({ longestMs, demotedByMs, predictedMs }: Omit<HarmlessCut, 'cuts'>): boolean {
  return longestMs !== null || (demotedByMs ?? Infinity) <= predictedMs / 3 + FIRST_CUT_SLACK_MS;
}

export function describeHarmlessCut(cut: HarmlessCut | null): string {
  if (!cut) return '';
  const { longestMs, demotedByMs, predictedMs } = cut;
  const setting = `retry_timeout is ${formatBound(predictedMs)}`;
  const harmful =
    demotedByMs === null ? 'none demoted the leader' : `a cut of ${formatDuration(demotedByMs)} demoted the leader`;
  if (!isCutMeasured(cut)) return `The longest harmless cut could not be measured; ${harmful} (${setting}).`;
  if (longestMs === null) return `No cut was harmless: ${harmful} (${setting}).`;
  return `The longest harmless cut was ${formatDuration(longestMs)}; ${harmful} (${setting}).`;
}
