import { Comparison } from '../../../core/comparison.js';
import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../analysis.js';
import { describeHang, HANG_MS, longestHangOf } from '../drill/hang.js';
import { findLongestDowntime } from '../outage/downtime.js';
import { findPartialOutage, type PartialOutage } from '../outage/hung-sessions.js';
import { durationOf } from '../outage/outage.js';
import { defineCheck, fail, pass, type Finding } from './check.js';
import { isTimedAgain } from '../harness/busy-timings.js';

/** Whether open sessions, or drivers, waited for longer than the cluster was down. */
export const hungSessions = defineCheck({
  name: 'hung-sessions',
  rank: 220,
  tags: ['objective'],
  machineCanExplain: (analysis) =>
    analysis.scenario.expect.drill
      ? isTimedAgain(analysis) && !longestHangOf(analysis)?.lastsUntilHeal
      : (findWorstPool(analysis)?.outage.ms ?? 0) < measureOutageMs(analysis) + HANG_MS,
  needs: { acknowledgedWrites: true },
  judge: (analysis) => {
    const limit = analysis.scenario.expect.drill?.hungSessions;
    if (limit === undefined) return judgePools(analysis);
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

/** A user's limit on an outage holds for each session of their pool. That of a built-in scenario is about the cluster. */
function judgePools(analysis: Analysis): Finding | null {
  const worst = findWorstPool(analysis);
  if (!worst) return null;
  const { port, limit, outage } = worst;
  if (limit.holds(outage.ms)) return pass(limit.toString(), outage.text, outage.evidence);
  const reason = `${outage.text}, but ${limit.describeSource()} a ${port} outage ${limit.toString()}`;
  return { ...fail(limit.toString(), outage.text, reason, outage.evidence), excessMs: outage.ms - limit.value };
}

/** The pool that came closest to the user's limit, or went furthest beyond it. */
function findWorstPool(analysis: Analysis): { port: string; limit: Comparison; outage: PartialOutage } | undefined {
  const pools = [
    { port: 'write', pool: 'writer', subject: 'writeOutage' },
    { port: 'read', pool: 'reader', subject: 'readOutage' },
  ] as const;
  const limited = pools.flatMap(({ port, pool, subject }) => {
    const { bound: limit, origin } = analysis.limits[subject] ?? {};
    if (origin !== 'user') return [];
    if (!(limit instanceof Comparison) || !limit.operator.startsWith('<')) return [];
    const outage = findPartialOutage(pool, analysis);
    return outage ? { port, limit, outage } : [];
  });
  return limited.sort((a, b) => b.outage.ms - b.limit.value - (a.outage.ms - a.limit.value))[0];
}

/** A session can hang through all outages of a downtime, and through the clean-up of a run that was cut short. */
function measureOutageMs(analysis: Analysis): number {
  return Math.max(findLongestDowntime(analysis)?.downMs ?? 0, ...analysis.outage.all.map(durationOf));
}
