import type { ClockOffset } from '../../../core/clock.js';
import { formatDuration } from '../../../core/units.js';
import type { Rule } from '../rule.js';

/** More than this is worth a warning: it moves what logs of several hosts seem to say. */
const CLOCK_OFF_MS = 500;

export const clockOffset: Rule = ({ live }) =>
  (live?.cluster.members ?? []).flatMap(({ name, clock }) =>
    clock && Math.abs(clock.offset) - clock.unc > CLOCK_OFF_MS
      ? [{ about: `clock ${name}`, severity: 'advice', text: `the clock of ${name} is ${describeClock(clock)} ours` }]
      : [],
  );

/** "2.00 s ± 2 ms behind". */
export function describeClock({ offset, unc }: ClockOffset): string {
  return `${formatDuration(Math.abs(offset))} ± ${formatDuration(unc)} ${offset > 0 ? 'ahead of' : 'behind'}`;
}
