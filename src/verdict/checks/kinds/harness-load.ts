import { harnessLoadOf, type HarnessLoad } from '../../measure/harness/harness-load.js';
import { defineCheck, inconclusive, pass } from '../check.js';
import { findLowerBoundMs } from './failover-time.js';

/**
 * Whether the harness's own connections, and the sessions that they left at a server, stayed within their limits, so
 * that they cannot explain an outage.
 */
export const harnessLoad = defineCheck({
  name: 'harness-load',
  label: 'harness load',
  failureSummary: null,
  rank: 400,
  tags: ['measurement', 'harness'],
  machineCanExplain: false,
  // The application's own sessions count too.
  askedBy: [],
  // Too many connections can only lengthen an outage.
  isHarmless: (analysis) => findLowerBoundMs(analysis) === 0,
  judge: (analysis) => {
    const load = harnessLoadOf(analysis);
    if (!load) return null;
    const { maxHeld, maxNewPerSecond, maxServerSessions, serverSessions, above, crowded } = load;
    const mostAtServer = maxServerSessions === null ? '' : `, ≤ ${maxServerSessions} sessions at a server`;
    const expected = `≤ ${maxHeld} connections, ≤ ${maxNewPerSecond} new ones a second at a node${mostAtServer}`;
    const atServer = serverSessions === null ? '' : `; ${serverSessions} sessions at a server`;
    const measured = `${load.held} connections, ${load.newPerSecond} new ones a second${atServer}`;
    if (above.length === 0 && crowded.length === 0) return pass(expected, measured);
    const reason = `the harness itself ${describeExcess(load)}: a part of the outage may be its own`;
    return inconclusive(expected, measured, reason, [...above, ...crowded].slice(0, 10));
  },
});

/** What the harness had too much of. */
function describeExcess({ held, newPerSecond, serverSessions, above, crowded }: HarnessLoad): string {
  const ofLoad = `held ${held} connections and opened ${newPerSecond} a second at one node`;
  if (crowded.length === 0) return ofLoad;
  const atServer = `left ${serverSessions ?? 0} sessions at one server`;
  return above.length === 0 ? atServer : `${ofLoad}, and ${atServer}`;
}
