import { routerModelOf } from '../../cluster/components/router-models.js';
import type { DurationRange } from '../../core/units.js';
import type { FailureSettings } from '../../scenario/faults/failure-mode.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import type { FaultStep } from '../../scenario/file/schema.js';
import type { Bound, FailureMode, PredictionInput } from './bound.js';
import { keyLossOf } from './key-loss.js';
import { findRenewalMs } from './lease.js';
import { withLeaderDrop } from './silent-nodes.js';
import { AWAITS_OLD_LEADER, awaitsOldLeader } from './strict-mode.js';
import { takeoverOf, type Takeover } from './takeover.js';
import type { PhaseName } from './phases.js';
import { withRecoveryWork } from './recovery-work.js';

export type { Bound, FailureMode, PredictionInput } from './bound.js';

export interface Predictions extends Pick<
  PredictionInput,
  'isFrozen' | 'standbyAhead' | 'lacksQuorum' | 'awaitsChoice'
> {
  mode: FailureMode;
  phases: Record<Exclude<PhaseName, 'rejoin'>, Bound>;
  /** T1 → T8. `maxMs` is Infinity where the new leader waits for the old one, and it is not known when that is back. */
  outage: DurationRange;
  /** `outage.maxMs` without the wait for the router to drop a silent leader; present where that was considered. */
  electedMs?: number;
  /** Whether the new leader takes no write before the old one streams from it. */
  awaitsOldLeader: boolean;
  /** The part of `outage.maxMs` that was measured, in words. */
  measuredWork?: string;
  /** How long after the fault the DCS lost its own leader; absent unless that renewed the key's lease. */
  dcsLeaderLostMs?: number | undefined;
}

/**
 * The failure mode of a fault; null where no rule predicts its outage, so `writeOutage: predicted` cannot be judged.
 */
export function failureModeOf(step: FaultStep, settings: FailureSettings): FailureMode | null {
  return traitsOf(step).failureMode(settings);
}

/** Assumed for the start and the crash recovery of a nearly empty database. No setting bounds it. */
const CRASH_RECOVERY_MS = 3000;

/**
 * The bounds of every phase of a failover, from the settings in force. Each is a worst case. Where the program has no
 * setting, it contains a constant, and its rule says so. Sources: docs/dynamic_configuration.rst of Patroni; Pigsty's
 * model of a dead node.
 */
export function predict(given: PredictionInput): Predictions {
  // Whatever Patroni was doing, a leader that was reset or killed is gone.
  const input: PredictionInput = given.resetMs === undefined ? given : { ...given, mode: 'gone' };
  const takeover = takeoverOf(input);
  const bounds = withLeaderDrop(withRecoveryWork(fromSettings(input, takeover), input.work), input, takeover.attemptMs);
  const { dcsLeaderLostMs, dcs, config, isFrozen, standbyAhead, lacksQuorum, awaitsChoice } = input;
  const renewsLease = findRenewalMs(dcs.model.timing, config.dcs, dcsLeaderLostMs) > 0;
  return {
    ...bounds,
    isFrozen,
    standbyAhead,
    ...(lacksQuorum && { lacksQuorum }),
    ...(awaitsChoice && { awaitsChoice }),
    ...(renewsLease && { dcsLeaderLostMs }),
  };
}

function fromSettings(input: PredictionInput, takeover: Takeover): Predictions {
  const { detection, withoutWrites } = keyLossOf(input);
  const { election, promotion, routing, client, takenToWritten } = takeover;
  const outage =
    input.mode === 'crash-in-place'
      ? restartedInPlace(detection, takeover)
      : {
          minMs: mayGoOn(input) ? 0 : Math.max(0, withoutWrites.minMs + election.minMs + takenToWritten.minMs),
          maxMs: withoutWrites.maxMs + election.maxMs + takenToWritten.maxMs,
        };
  const phases = { detection, election, promotion, routing, client };
  const awaits = input.mode !== 'crash-in-place' && awaitsOldLeader(input.config.patroni, input.members);
  if (!awaits) return { mode: input.mode, phases, outage, awaitsOldLeader: false };
  const backMs = (input.oldLeaderBackMs ?? Number.POSITIVE_INFINITY) + client.maxMs;
  return {
    mode: input.mode,
    phases: { ...phases, client: { minMs: 0, maxMs: backMs, rule: `${AWAITS_OLD_LEADER}, + ${client.rule}` } },
    outage: { minMs: outage.minMs, maxMs: Math.max(outage.maxMs, backMs) },
    awaitsOldLeader: true,
  };
}

/** The predicted outage as reports have it; null where there is no upper bound. */
export function boundedOutage(predictions: Predictions | null): DurationRange | null {
  return predictions && Number.isFinite(predictions.outage.maxMs) ? predictions.outage : null;
}

/** Whether clients may go on writing to the old leader until the new one takes writes: nothing ends their sessions. */
function mayGoOn({ config, mode }: PredictionInput): boolean {
  return (mode === 'frozen' || mode === 'orphaned') && !routerModelOf(config).endsSessions;
}

/** PostgreSQL restarts on its node. HAProxy may have taken the node out meanwhile, or not. */
function restartedInPlace(detection: Bound, { routing, client }: Takeover): DurationRange {
  return { minMs: 0, maxMs: detection.maxMs + CRASH_RECOVERY_MS + routing.maxMs + client.maxMs };
}
