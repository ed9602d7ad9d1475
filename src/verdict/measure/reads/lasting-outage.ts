import { durationOf, overlapMs } from '../../../core/interval.js';
import type { Analysis } from '../analysis.js';
import { findFaultTime } from '../events/heals.js';
import { wasAbandoned, type Outage } from '../outage/outage.js';

/** A proxy with usual checks has found another server for reads this long after it has found one for writes. */
export const READS_FOLLOW_MS = 15_000;

/** The read outage that lasted until the heal although writes worked. Reads that fail with the writes are no news. */
export function findLastingReadOutage(analysis: Analysis): Outage | null {
  const fault = findFaultTime(analysis);
  if (!fault) return null;
  const lasting = analysis.readOutage.all.find(({ fromMs, toMs }) => fromMs < fault.toMs && toMs >= fault.toMs);
  if (!lasting) return null;
  const untilHeal = { fromMs: lasting.fromMs, toMs: fault.toMs };
  const sharedMs = analysis.outage.all.reduce((sum, one) => sum + overlapMs(one, untilHeal), 0);
  // Readers that hang in old sessions do not show whether a new one would be served.
  const wasTried = analysis.facts.reads.some(
    (read) => read.startMs > fault.toMs - READS_FOLLOW_MS && read.t <= fault.toMs && !wasAbandoned(read),
  );
  return wasTried && durationOf(untilHeal) - sharedMs > READS_FOLLOW_MS ? lasting : null;
}
