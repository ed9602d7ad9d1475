import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../analysis.js';
import { findUnendedOutage } from '../outage/endless.js';
import { findWorstOutage } from '../outage/unaimed.js';
import { fail, inconclusive, type Finding } from './check.js';
import { judgeDuration } from './durations.js';

/** A limit asks "always?". Returns what the check `write-outage` has found for this time, as it is in the worst case. */
export function judgeWorstCase(analysis: Analysis, finding: Finding): Finding {
  const { expected, evidence } = finding;
  const unended = analysis.outage.neverEnded ? null : findUnendedOutage(analysis);
  if (unended) {
    const length = formatDuration(unended.healMs - unended.outage.fromMs);
    const measured = `down until the fault was healed, after ${length}`;
    const ids = [unended.outage.last.id];
    if (unended.isEndless) {
      const reason = `writes came back only because patroni-chaos healed the fault, after ${length}. The outage is endless, and misses any RTO`;
      return fail(expected, `endless: ${measured}`, reason, ids);
    }
    const reason = 'writes were still down when the fault was healed, so it is unknown when they would have come back';
    if (finding.verdict === 'pass') return inconclusive(expected, measured, reason, ids);
  }
  const worst = findWorstOutage(analysis);
  const limit = analysis.scenario.expect.writeOutage;
  if (!worst || typeof limit === 'string' || analysis.outage.neverEnded) return finding;
  const { measuredMs, unusedMs, of, between } = worst;
  const atWorst = `${formatDuration(measuredMs + unusedMs)} with the worst timing of ${of}`;
  const text = `${finding.measured}, and ${atWorst}`;
  const seen = `writes were down for ${formatDuration(measuredMs)}, which would be ${atWorst}`;
  const judged = judgeDuration(limit, { lengthMs: measuredMs + unusedMs, between, text, evidence }, seen);
  const isWorse = judged.verdict === 'fail' ? finding.verdict !== 'fail' : finding.verdict === 'pass';
  if (isWorse) return { ...judged, ...(finding.doubts && { doubts: finding.doubts }) };
  return { ...finding, measured: text, ...(judged.excessMs !== undefined && { excessMs: judged.excessMs }) };
}
