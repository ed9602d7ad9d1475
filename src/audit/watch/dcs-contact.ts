import type { PatroniStatus } from '../../cluster/components/patroni/client.js';
import { wallNow, type ClockOffset } from '../../core/clock.js';

/**
 * How long ago a member last read its DCS, at least, in ms. Null before Patroni 2.1.2, and where the offset of its
 * clock is not known: `dcs_last_seen` is by that clock, cut to whole seconds.
 */
export function dcsUnseenMs(
  { dcs_last_seen: seen }: Pick<PatroniStatus, 'dcs_last_seen'>,
  clock: ClockOffset | null | undefined,
): number | null {
  if (seen === undefined || !clock) return null;
  return Math.max(0, wallNow().getTime() + clock.offset - clock.unc - (seen + 1) * 1000);
}
