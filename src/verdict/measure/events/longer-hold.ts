import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../analysis.js';

/** Gives the true length of a fault or a step that was held for longer than its scenario says, and the reason. Empty for any other. */
export function describeLongerHold({ facts, heals, scenario }: Analysis): string {
  const held = facts.waits.findLast(({ what }) => what === 'hold');
  const adapted = scenario.adapted?.find(({ holdsLonger }) => holdsLonger);
  const inForce = heals.filter(({ beganMs, atMs }) => atMs >= (held?.t ?? 0) && beganMs < (held?.t ?? Infinity));
  const faults = inForce.filter(({ of }) => of === 'fault');
  const lengthsMs = (faults.length > 0 ? faults : inForce).map(({ effectiveMs, atMs }) => atMs - effectiveMs);
  if ((!held && !adapted) || lengthsMs.length === 0) return '';
  const why = held ? 'An earlier heal could have ended an outage before your limit was over' : adapted?.why;
  const length = formatDuration(Math.max(...lengthsMs));
  return `The ${faults.length > 0 ? 'fault' : 'step'} lasted ${length}, which is longer than the scenario's hold. ${why}.`;
}
