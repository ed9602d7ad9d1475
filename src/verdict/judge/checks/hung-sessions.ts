import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../analysis.js';
import { describeHang, HANG_MS, longestHangOf } from '../drill/hang.js';
import { findLongestDowntime } from '../outage/downtime.js';
import { findStalledWriters } from '../outage/hung-sessions.js';
import { durationOf } from '../outage/outage.js';
import { defineCheck, fail, pass, type Finding } from './check.js';
import { isTimedAgain } from '../harness/busy-timings.js';

/** Whether open sessions, or drivers, waited for longer than the cluster was down. */
export const hungSessions = defineCheck({
  name: 'hung-sessions',
  rank: 220,
  machineCanExplain: (analysis) =>
    analysis.scenario.expect.drill
      ? isTimedAgain(analysis) && !longestHangOf(analysis)?.lastsUntilHeal
      : (findStalledWriters(analysis)?.longestMs ?? 0) < measureOutageMs(analysis) + HANG_MS,
  needs: { acknowledgedWrites: true },
  judge: (analysis) => {
    const limit = analysis.scenario.expect.drill?.hungSessions;
    if (limit === undefined) return judgeWriters(analysis);
    const hang = longestHangOf(analysis);
    if (!hang) return null;
    const [length, outageMs] = [formatDuration(hang.ms), measureOutageMs(analysis)];
    if (limit === 'any') return pass(limit, length);
    const outlasts = hang.ms > outageMs + HANG_MS;
    // A hang that misses the limit together with the outage is the outage's.
    const isBad =
      limit === 'with-outage'
        ? outlasts
        : (outlasts && hang.lastsUntilHeal) || (!limit.holds(hang.ms) && (outlasts || limit.holds(outageMs)));
    const expected = limit === 'with-outage' ? 'sessions go on when the cluster does' : limit.toString();
    if (!isBad) return pass(expected, length);
    const time = hang.lastsUntilHeal ? `as long as the fault lasted (${length})` : length;
    const reason = `${hang.client ? 'the client ' : ''}${describeHang(hang)} for ${time}, while the cluster was down for ${formatDuration(outageMs)}`;
    return fail(expected, length, reason, []);
  },
});

/** A user's limit on the outage holds for their pool too. That of a built-in scenario is about the cluster. */
function judgeWriters(analysis: Analysis): Finding | null {
  const { expect, isBuiltIn, hasBuiltInLimit } = analysis.scenario;
  const limit = expect.writeOutage;
  if (isBuiltIn || hasBuiltInLimit || typeof limit === 'string' || !limit.operator.startsWith('<')) return null;
  const writers = findStalledWriters(analysis);
  if (!writers?.stall) return null;
  const stallMs = durationOf(writers.stall);
  const measured = `every writer hung for ${formatDuration(stallMs)}`;
  if (limit.holds(stallMs)) return pass(limit.toString(), measured, writers.evidence);
  const reason = `${measured}, but the scenario expects a write outage ${limit.toString()}`;
  return { ...fail(limit.toString(), measured, reason, writers.evidence), excessMs: stallMs - limit.value };
}

/** A session can hang through all outages of a downtime, and through the clean-up of a run that was cut short. */
function measureOutageMs(analysis: Analysis): number {
  return Math.max(findLongestDowntime(analysis)?.downMs ?? 0, ...analysis.outage.all.map(durationOf));
}
