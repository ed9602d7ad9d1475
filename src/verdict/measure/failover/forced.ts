import { predictDetection } from '../../model/predictions.js';
import type { FailoverFacts } from './failovers.js';

/** Whether the fault would have cost the leader its key on any machine: it lasted for as long as that takes. */
export function isForced({ leadership: { causedBy }, milestones: { T3 }, predictions }: FailoverFacts): boolean {
  if (!causedBy || !predictions || predictions.mode === 'crash-in-place') return false;
  const { minMs, maxMs } = predictDetection(predictions);
  const lastedMs = (causedBy.healing?.t ?? Infinity) - causedBy.beganMs;
  const neededMs = Math.min(maxMs, (T3?.atMs ?? Infinity) - causedBy.beganMs);
  return predictions.mode === 'switchover' || lastedMs >= Math.max(minMs, neededMs);
}
