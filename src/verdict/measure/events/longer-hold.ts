import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../analysis.js';

/** Gives the true length of a fault that was held for longer than its scenario says, and the reason. Empty for any other. */
export function describeLongerHold({ facts, injections, scenario }: Analysis): string {
  const held = facts.waits.findLast(({ what }) => what === 'hold');
  const adapted = scenario.adapted?.find(({ holdsLonger }) => holdsLonger);
  const lengthsMs = injections.flatMap(({ effective, healing }) =>
    effective && healing && healing.t >= (held?.t ?? 0) && effective.t < (held?.t ?? Infinity)
      ? healing.t - effective.t
      : [],
  );
  if ((!held && !adapted) || lengthsMs.length === 0) return '';
  const why = held ? 'An earlier heal could have ended an outage before your limit was over' : adapted?.why;
  return `The fault lasted ${formatDuration(Math.max(...lengthsMs))}, which is longer than the scenario's hold. ${why}.`;
}
