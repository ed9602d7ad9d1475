import { durationOf, type Interval } from '../../../core/interval.js';
import type { Write } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { TIMEOUT, wasAbandoned } from '../outage/outage.js';
import { isBusyFor, type MachineHealth } from './machine.js';

/** From the server's first byte to the first commit of a session. It takes a few ms on a machine that keeps up. */
const SLOW_LOGIN_MS = 500;

/**
 * Returns the pauses in the writes in which a saturated machine made every login outlast the load's connect timeout.
 * A login costs far more CPU than a query, and each one that is given up is begun again, so this needs no stall.
 */
export function listStarvedLogins(facts: Facts, machine: Pick<MachineHealth, 'spells'>): Interval[] {
  return facts.acks.flatMap((first, index) => {
    const last = facts.acks[index - 1];
    if (!last || first.t - (first.firstByteMs ?? first.t) < SLOW_LOGIN_MS) return [];
    const pause = { fromMs: last.t, toMs: first.t };
    const isOfOneLeader = last.node === first.node && last.timeline === first.timeline;
    return isOfOneLeader && isBusyFor(machine, pause) && hadOnlySlowLogins(facts, pause, first) ? pause : [];
  });
}

/** Whether the leader took writes on an open session, nothing was refused, and no fault or step began or ended. */
function hadOnlySlowLogins(facts: Facts, pause: Interval, { node }: Write): boolean {
  const isInside = ({ t }: { t: number }): boolean => t > pause.fromMs && t <= pause.toMs;
  const failed = facts.unacknowledged.filter((write) => isInside(write) && !wasAbandoned(write));
  const direct = facts.directWrites.filter((write) => isInside(write) && write.target === node);
  return (
    failed.length > 0 &&
    failed.every(({ stage, code }) => stage === 'connect' && code === TIMEOUT) &&
    direct.length > 0 &&
    direct.every(({ outcome, startMs, t }) => outcome === 'ok' && t - startMs < durationOf(pause) / 2) &&
    ![...facts.faults, ...facts.steps].some(isInside)
  );
}
