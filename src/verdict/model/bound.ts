import type { StackDcs } from '../../cluster/components/dcs-models.js';
import type { DurationRange } from '../../core/units.js';
import type { FailureMode } from '../../scenario/faults/failure-mode.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { RecoveryWork } from './recovery-work.js';

export type { FailureMode } from '../../scenario/faults/failure-mode.js';

/** The settings and the failure from which the timers of an outage follow. */
export interface TimerInput {
  config: EffectiveConfig;
  mode: FailureMode;
  dcs: StackDcs;
  /** The version of Patroni that ran; without one, a current one. */
  patroniVersion?: string | undefined;
  /** When the DCS had its quorum back, in ms after the fault. No setting explains that wait, so no limit allows for it. */
  quorumBackMs?: number | undefined;
  /** When the DCS lost its leader, too, in ms after the fault or after `quorumBackMs`; negative: before it. */
  dcsLeaderLostMs?: number | undefined;
  /** The leader's processes stand still, while its kernel accepts connections. */
  isFrozen?: boolean | undefined;
  /** False with a synchronous_commit of `off` or `local`. */
  commitsWait?: boolean | undefined;
  /** What becomes of a standby that is ahead of the new leader. Absent: no commit waits for such a one. */
  standbyAhead?: 'follows' | 'stays-out' | undefined;
  /** With quorum commit, no standby is left to confirm the new leader's commits. */
  lacksQuorum?: boolean | undefined;
  /** In strict mode, the new leader has to name another standby before a commit returns. */
  awaitsChoice?: boolean | undefined;
  /** PostgreSQL's wal_sender_timeout; absent where it is off or unknown. */
  senderTimeoutMs?: number | undefined;
  /** PostgreSQL's wal_retrieve_retry_interval; absent where it is not set or unknown. */
  standbyRetryMs?: number | undefined;
  /** Number of members that were up before the fault, if it is known. */
  members?: number | undefined;
  /** From the fault until the old leader streams from the new one, in ms; undefined: not known. */
  oldLeaderBackMs?: number | undefined;
  /** How long before it gave its key away the leader last told the replicas, in failsafe mode, that it leads, in ms. */
  sinceFailsafeMs?: number | undefined;
  /** What the leaders did for their data between the fault and the next write. */
  work?: readonly RecoveryWork[] | undefined;
}

export interface PredictionInput extends TimerInput {
  writePacingMs: number;
  /** For how long clients that the fault has spared went on writing to the old leader. */
  servedMs?: DurationRange | undefined;
}
