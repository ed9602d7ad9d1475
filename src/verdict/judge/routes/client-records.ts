import { modelOf } from '../../../cluster/components/router-models.js';
import type { Analysis } from '../analysis.js';
import { groupByFailure } from '../outage/downtime.js';
import { totalOf } from '../outage/outage.js';
import type { OutageRecord } from '../outage/record.js';
import { shareTimers, sortByWorstCase } from '../outage/route-records.js';
import type { ClientOutcome } from './clients.js';

/** Returns one record for each failure in which a driver or a service was down, the longest worst case first. */
export function listClientRecords(client: ClientOutcome, analysis: Analysis): OutageRecord[] {
  const { name, service, outages, intervalMs = 0, evidence } = client;
  const [load] = analysis.routeOutages;
  const route = analysis.routeOutages.find((one) => one.name === client.route);
  const isPastRouter = !route && modelOf(client.route)?.isDirect === true;
  const records = groupByFailure(outages, analysis).map((parts): OutageRecord => {
    const { timers, ...shared } = shareTimers(parts, route ?? load);
    const ms = totalOf(parts);
    return {
      sender: name,
      kind: service ? 'service' : 'driver',
      fromMs: parts[0]?.fromMs ?? 0,
      toMs: parts.at(-1)?.toMs ?? 0,
      parts,
      // An outage is measured from one success to the next, so the true one may be shorter by an interval at each end.
      between: { minMs: Math.max(0, ms - 2 * intervalMs * parts.length), maxMs: ms },
      timers: timers.filter(({ isOfRouter }) => !(isOfRouter && isPastRouter)),
      ...shared,
      evidence,
    };
  });
  return sortByWorstCase(records);
}
