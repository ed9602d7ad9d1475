import { routerModelOf } from '../../cluster/components/router-models.js';
import type { DurationRange } from '../../core/units.js';
import { afterFailsafe } from './after-failsafe.js';
import { formatBound, type Bound, type FailureMode, type PredictionInput } from './bound.js';
import { leaseOf } from './lease.js';
import { awaitsOldLeader } from './strict-mode.js';
import { findNotice, sumTimers } from './timers.js';

/** For the members that answer, and for the put of the key. */
const MEMBERS_ANSWER_MS = 1000;
/** Assumed rounds of an election while the old leader writes. No rule bounds them; more than this is a finding. */
const WRITING_ROUNDS = 3;
/** Assumed for the end of recovery, which has only the last WAL to replay. No setting bounds it; more is a finding. */
const PROMOTION_MS = 2000;
/** A standby retries its primary after wal_retrieve_retry_interval (PostgreSQL's default). */
const STANDBY_RETRY_MS = 5000;

/** The modes in which the leader itself deletes its key. */
const GIVES_KEY_AWAY: readonly FailureMode[] = ['switchover', 'graceful', 'crash-failover', 'crash-unstartable'];

/** T3 → T8. */
export interface Takeover {
  election: Bound;
  promotion: Bound;
  routing: Bound;
  client: Bound;
  /** The part of `client` that an attempt takes, without a wait for a standby. */
  attemptMs: number;
  /** T4 → T8. */
  takenToWritten: DurationRange;
}

/** Bounds from the loss of the key to the first write of the new leader. */
export function takeoverOf(input: PredictionInput): Takeover {
  const promotion = {
    minMs: 0,
    maxMs: PROMOTION_MS,
    rule: `no setting bounds the end of recovery: up to ${formatBound(PROMOTION_MS)} taken`,
  };
  const router = routerModelOf(input.config);
  const routing = routingOf(input);
  const client = clientOf(input);
  const takenToWritten = {
    minMs: router.leastRoutingMs(input.config),
    // A router that we watch follows the key, beside the promotion. Any other may begin when that is over.
    maxMs: (router.hasView ? Math.max(promotion.maxMs, routing.maxMs) : promotion.maxMs + routing.maxMs) + client.maxMs,
  };
  // A leader that dies keeps its key for ttl, and by then failsafe mode is over for the replicas.
  const handsOver = GIVES_KEY_AWAY.includes(input.mode);
  const usual = withRaceBackoff(electionOf(input), input);
  const election =
    handsOver && input.sinceFailsafeMs !== undefined
      ? afterFailsafe(usual, input.sinceFailsafeMs, input.config.patroni)
      : usual;
  const attemptMs = input.writePacingMs + router.attempt(input.config, input.mode).maxMs;
  return { election, promotion, routing, client, attemptMs, takenToWritten };
}

/** T6 → T7. The router's own bound has a margin for its answers, but does not know every line of the user's files. */
function routingOf(input: PredictionInput): Bound {
  const routing = routerModelOf(input.config).routing(input.config);
  const checksMs = sumTimers(input, 'router-checks');
  if (checksMs <= routing.maxMs) return routing;
  return { ...routing, maxMs: checksMs, rule: `0 … ${formatBound(checksMs)} for the checks that move the address` };
}

/**
 * Bounds of T3 → T4. Each replica asks all others for their position and leaves the key to one that is ahead, until its
 * next cycle (ha.py, _is_healthiest_node). With the leader gone, positions stand still and the first round decides. A
 * leader without Patroni goes on sending WAL: each replica asks the other a moment after it has read its own position,
 * finds the other ahead, and both step back. Measured here: two rounds, 5.0 s.
 */
function electionOf(input: PredictionInput): Bound {
  const { loopWaitMs } = input.config.patroni;
  const cycle = `loop_wait ${formatBound(loopWaitMs)}`;
  const deadPeerMs = sumTimers(input, 'dead-peer');
  const upTo = (ms: number, ...rules: string[]): Bound => ({
    minMs: 0,
    maxMs: sumTimers(input, 'replica-loop') + ms + MEMBERS_ANSWER_MS,
    rule: [findNotice(input).rule, ...rules, '1 s for the members that answer'].filter(Boolean).join(' + '),
  });
  const pausesMs = (WRITING_ROUNDS - 1) * loopWaitMs;
  const pauses = `with ${cycle} between them (the old leader's WAL goes on; no rule bounds their number)`;
  switch (input.mode) {
    case 'gone':
    case 'isolated':
      return upTo(deadPeerMs, "2 s for the dead leader's REST API (hard-coded)");
    case 'graceful':
      return upTo(deadPeerMs, "2 s if the stopped leader's REST API hangs (hard-coded)");
    case 'frozen':
      return {
        ...upTo(
          WRITING_ROUNDS * deadPeerMs + pausesMs,
          `2 s for the frozen REST API (hard-coded) … ${WRITING_ROUNDS} rounds of that ${pauses}`,
        ),
        minMs: deadPeerMs,
      };
    case 'orphaned':
      return upTo(pausesMs, `${WRITING_ROUNDS} rounds ${pauses}`);
    case 'cut-from-dcs':
      return outlivesKey(input) ? upTo(loopWaitMs, `${cycle} if the old leader is up when its key goes`) : upTo(0);
    case 'switchover':
    case 'crash-failover':
    case 'crash-unstartable':
      return upTo(0);
    case 'crash-in-place':
      return { minMs: 0, maxMs: 0, rule: 'none: the leader keeps its key' };
  }
}

/**
 * With primary_race_backoff a replica sits out the cycles that begin within loop_wait of the key's loss, and further
 * ones while WAL arrives, until the backoff is over (ha.py, process_unhealthy_cluster). The minimum stays: a named
 * candidate does not wait.
 */
function withRaceBackoff(election: Bound, input: PredictionInput): Bound {
  const { mode, config } = input;
  const { raceBackoffMs = 0, loopWaitMs } = config.patroni;
  if (raceBackoffMs <= 0 || mode === 'crash-in-place') return election;
  const walGoesOn = mode === 'frozen' || mode === 'orphaned' || (mode === 'cut-from-dcs' && outlivesKey(input));
  const waitMs = Math.max(sumTimers(input, 'race-backoff'), walGoesOn ? raceBackoffMs + loopWaitMs : 0);
  const why = walGoesOn ? 'while WAL arrives, and a cycle' : 'up to two cycles once no more WAL arrives';
  return {
    ...election,
    maxMs: election.maxMs + waitMs,
    rule: `${election.rule} + ${formatBound(waitMs)} for primary_race_backoff (${why})`,
  };
}

/**
 * Whether a leader without its DCS may give up only after its key has expired. Replicas that still find a primary wait
 * for their next cycle (ha.py, "is still alive").
 */
function outlivesKey(input: PredictionInput): boolean {
  const { model, members } = input.dcs;
  return model.timing.demotion(input.config.patroni, members).maxMs > leaseOf(input).minMs;
}

/**
 * How long the first commits on a new leader may wait for a standby. With quorum commit too, Patroni promotes with
 * standbys still required (ha.py, process_sync_replication_prepromote).
 */
function findStandbyWaitMs({ config: { patroni }, members }: PredictionInput): number {
  const waits = (patroni.synchronousModeStrict || patroni.quorumCommit) && !awaitsOldLeader(patroni, members);
  return waits ? patroni.loopWaitMs + STANDBY_RETRY_MS : 0;
}

function clientOf(input: PredictionInput): Bound {
  const { config, mode, writePacingMs } = input;
  const { loopWaitMs, synchronousModeStrict } = config.patroni;
  const choiceMs = input.awaitsChoice ? sumTimers(input, 'standby-choice') : 0;
  const rewindMs = input.standbyAhead ? sumTimers(input, 'standby-rewind') + choiceMs : 0;
  const strictMs = Math.max(findStandbyWaitMs(input), rewindMs);
  const wait =
    rewindMs > findStandbyWaitMs(input)
      ? `${formatBound(rewindMs)} if that has to rewind`
      : `loop_wait ${formatBound(loopWaitMs)} + 5 s (wal_retrieve_retry_interval)`;
  const strict = `; ${synchronousModeStrict ? 'synchronous_mode_strict' : 'quorum commit'}: a write waits for a standby, ${wait}`;
  const { maxMs, rule } = routerModelOf(config).attempt(config, mode);
  const attempt = `one paced interval ${formatBound(writePacingMs)} + ${rule}`;
  return {
    minMs: 0,
    maxMs: writePacingMs + maxMs + strictMs,
    rule: `${attempt}${strictMs > 0 ? strict : ''}`,
  };
}
