import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../../measure/analysis.js';
import { measureEarlierOutageMs } from '../../measure/outage/earlier-outage.js';
import { findUserLimitMs } from '../route-limits.js';
import { isRefusedByReplica } from '../../measure/routes/misroutes.js';
import { lowerBound } from '../../../core/sorted.js';
import { defineCheck, inconclusive, pass } from '../check.js';

const LEAST_MS = 2000;
const LEAST_SHARE = 0.9;

function expectation(refused: number): string {
  const carried = refused > 0 ? 'acknowledged or refused by a replica' : 'acknowledged';
  return `≥ 90 % of the paced writes ${carried} for ≥ 2 s before the first fault, a known leader`;
}

/**
 * Whether the load before the first fault was enough for a result; modelled on etcd's robustness tests (MinimalQPS).
 * Writes that a replica refused count too: the machine carried them, and the route is judged by `misroutes`.
 */
export const baseline = defineCheck({
  name: 'baseline',
  label: 'baseline',
  failureSummary: null,
  rank: 380,
  tags: ['measurement'],
  machineCanExplain: true,
  askedBy: [],
  judge: (analysis) => {
    const { facts, leadership } = analysis;
    const { fromMs } = facts.load;
    const firstStart = facts.writes.find((write) => write.startMs >= fromMs)?.startMs;
    if (firstStart === undefined) return inconclusive(expectation(0), 'no write', 'there was no load at all');
    const toMs = facts.firstFaultMs ?? facts.load.toMs;
    const lengthMs = toMs - firstStart;
    const acks = lowerBound(facts.acks, (ack) => ack.t >= toMs) - lowerBound(facts.acks, (ack) => ack.t >= firstStart);
    const refused = facts.unacknowledged.filter(
      (write) => write.t >= firstStart && write.t < toMs && isRefusedByReplica(write, leadership.before),
    ).length;
    const share = (acks + refused) / Math.max(1, lengthMs / facts.writePacingMs);
    const included = refused > 0 ? ` (including ${refused} refused by a replica)` : '';
    const measured = `${(Math.min(share, 1) * 100).toFixed(0)} % for ${formatDuration(lengthMs)}${included}`;
    const expected = expectation(refused);
    const earlier = describeEarlierOutage(analysis);
    const delay = { during: [{ fromMs: firstStart, toMs }] };
    if (earlier !== undefined) return { ...inconclusive(expected, measured, earlier), delay };
    if (lengthMs < LEAST_MS)
      return inconclusive(expected, measured, 'the load before the first fault was too short to mean anything');
    if (share < LEAST_SHARE)
      return {
        ...inconclusive(expected, measured, 'the load before the first fault was too light to mean anything'),
        delay,
      };
    const reads = facts.reads.filter(({ startMs }) => startMs < toMs);
    if (reads.length > 0 && !reads.some(({ outcome, t }) => outcome === 'ok' && t <= toMs))
      return inconclusive(expected, measured, 'no read succeeded before the first fault');
    if (leadership.before === null)
      return inconclusive(expected, measured, 'it is not known which node was the leader before the first fault');
    return pass(expected, `${measured}, ${leadership.before} led`);
  },
});

/** No failure has caused such an outage, so it misses no limit. But a run with it does not show that the limit holds. */
function describeEarlierOutage(analysis: Analysis): string | undefined {
  const { firstFaultMs, load } = analysis.facts;
  if (firstFaultMs === null) return undefined;
  const routes = analysis.routes.length > 0 ? analysis.routes : [{ facts: analysis.facts, record: undefined }];
  for (const { facts, record } of routes) {
    const ports = [
      { what: 'writes', requests: facts.writes, limitMs: findUserLimitMs(analysis, 'writeOutage') },
      { what: 'reads', requests: facts.reads, limitMs: findUserLimitMs(analysis, 'readOutage') },
    ];
    for (const { what, requests, limitMs } of ports) {
      if (limitMs === undefined) continue;
      const downMs = measureEarlierOutageMs(requests, firstFaultMs, load.fromMs);
      const subject = record ? `${what} on ${record.name}` : what;
      if (downMs > limitMs) return `${subject} were down before the first fault already, for ${formatDuration(downMs)}`;
    }
  }
  return undefined;
}
