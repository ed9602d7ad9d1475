import type { Analysis } from '../analysis.js';
import { longestHangOf } from '../drill/hang.js';
import type { Check } from '../run-result.js';
import { wasTimedWhileBusy } from './busy-timings.js';

/**
 * Whether a time that is too long decides nothing, since the machine was busy and the drill will run again alone. The
 * settings may allow such a time, so the second run is not excused in this way.
 */
export function isTimedAgain({ name }: Check, analysis: Analysis): boolean {
  const { scenario, facts } = analysis;
  if (!scenario.expect.drill?.repeatsIfBusy || facts.aborted) return false;
  const isTiming = name === 'write-outage' || (name === 'hung-sessions' && !longestHangOf(analysis)?.lastsUntilHeal);
  return isTiming && wasTimedWhileBusy(analysis.machine, analysis.outage.all);
}
