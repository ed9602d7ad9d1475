import type { Bound } from '../../cluster/components/bound.js';
import { formatBound } from '../../core/units.js';
import type { StackDcs } from '../../cluster/components/dcs-models.js';
import type { FailureMode } from '../../scenario/faults/failure-mode.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { RecoveryWork } from './recovery-work.js';

export { formatBound, type Bound };
export type { FailureMode } from '../../scenario/faults/failure-mode.js';

/** The settings and the failure from which the timers of an outage follow. */
export interface TimerInput {
  config: EffectiveConfig;
  mode: FailureMode;
  dcs: StackDcs;
  /** The version of Patroni that ran; without one, a current one. */
  patroniVersion?: string | undefined;
  /** When the DCS lost its leader, too, in ms after the fault; negative: before it. */
  dcsLeaderLostMs?: number | undefined;
  /** The leader's processes stand still, while its kernel accepts connections. */
  isFrozen?: boolean | undefined;
  /** What becomes of a standby that is ahead of the new leader. Absent: no commit waits for such a one. */
  standbyAhead?: 'follows' | 'stays-out' | undefined;
  /** With quorum commit, no standby is left to confirm the new leader's commits. */
  lacksQuorum?: boolean | undefined;
  /** In strict mode, the new leader has to name another standby before a commit returns. */
  awaitsChoice?: boolean | undefined;
  /** PostgreSQL's wal_sender_timeout; absent where it is off or unknown. */
  senderTimeoutMs?: number | undefined;
}

export interface PredictionInput extends TimerInput {
  writePacingMs: number;
  /** Number of members that were up before the fault, if it is known. */
  members?: number | undefined;
  /** From the last write on the old leader until that node streams from the new one, in ms; undefined: not known. */
  oldLeaderBackMs?: number | undefined;
  /** How long before it gave its key away the leader last told the replicas, in failsafe mode, that it leads, in ms. */
  sinceFailsafeMs?: number | undefined;
  /** When its watchdog or supervisor killed the leader, in ms after the fault; undefined: not while it had the key. */
  resetMs?: number | undefined;
  /** No packet of the leader reached our clients after the fault. */
  isSilent?: boolean | undefined;
  /** Clients wrote to a leader that was cut off, through a proxy on its host. */
  wroteThroughOwnProxy?: boolean | undefined;
  /** What the leaders did for their data between the fault and the next write. */
  work?: readonly RecoveryWork[] | undefined;
}

/** Time for a put or delete in the DCS, for the watch that wakes a replica, and for the answers of healthy members. */
export const ANSWERS_MS = 500;
