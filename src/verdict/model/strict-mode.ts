import type { EffectiveConfig } from '../../history/events.js';

/** The rule for a new leader that takes no write before the old one is back. */
export const AWAITS_OLD_LEADER =
  'synchronous_mode_strict with two members: no write before the old leader streams from the new one';

/**
 * Whether a new leader takes no write before the old one streams from it. Strict synchronous mode allows no commit
 * without a standby, and of two members none is left (docs/reference/findings.md#strict-mode).
 * @param members The number of those that were up; undefined in histories that do not list them.
 */
export function awaitsOldLeader(
  { synchronousModeStrict, unconfirmingReplicas = 0 }: EffectiveConfig['patroni'],
  members: number | undefined,
): boolean {
  return synchronousModeStrict && members !== undefined && members >= 2 && members - unconfirmingReplicas <= 2;
}
