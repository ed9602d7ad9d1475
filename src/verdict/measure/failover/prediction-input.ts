import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import { readTags } from '../../../cluster/components/patroni/tags.js';
import { routerModelOf } from '../../../cluster/components/router-models.js';
import { membersAt, siteOf } from '../../../cluster/components/sites.js';
import type { EffectiveConfig } from '../../../history/events.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../analysis.js';
import { mayConfirm } from '../../hazards/promises.js';
import { findStandbyAhead, willAwaitChoice, willLackQuorum } from '../../model/strict-mode.js';
import { findStandbyRetryMs, writtenIn } from '../cluster/configuration.js';
import { findSyncKey } from '../cluster/sync-key.js';
import { resetDuring } from '../cluster/watchdog.js';
import { findQuorumBackMs } from '../events/downtimes.js';
import type { Facts } from '../events/facts.js';
import { hitsDcsLeader, killedAfterMs, type Injection } from '../events/injections.js';
import { lastBefore } from '../../../core/sorted.js';
import type { FailureMode, PredictionInput } from '../../model/predictions.js';
import { sinceFailsafe } from '../../model/after-failsafe.js';
import { ownProxyOf } from '../routes/own-proxy.js';
import { leaderWorkIn } from '../rejoin/leader-work.js';

export type PredictedFrom = Pick<Analysis, 'facts' | 'scenario' | 'milestones' | 'injections'>;

/** What the bounds of a run follow from. */
export function predictionInput(
  { facts, scenario, injections, milestones: { T0, T1, T3, T8, T9 } }: PredictedFrom,
  config: EffectiveConfig,
  modeOfFault: FailureMode,
): PredictionInput {
  const { start, writePacingMs } = facts;
  const nodes = start?.nodes ?? [];
  const cause = injections.find(({ effective }) => effective?.id === T0?.event);
  const site = siteOf(nodes, cause?.node);
  // From the request on: the leader stops answering before the fault is known to be in force.
  const upBeforeMs = cause?.beganMs ?? T0?.atMs ?? 0;
  const reset = cause && resetDuring(facts, cause);
  const endedMs = T0 && reset ? reset.t - T0.atMs : cause && killedAfterMs(cause);
  // Whatever Patroni was doing, a leader that its watchdog or its supervisor has killed is gone.
  const isKilled = T0 && T3 && endedMs !== undefined && T0.atMs + endedMs < T3.atMs;
  const mode = isKilled ? 'gone' : modeOfFault;
  const quorumBackMs = T3 && findQuorumBackMs({ facts, injections }, { fromMs: upBeforeMs, toMs: T3.atMs });
  const ofDcs = injections.findLast((one) => hitsDcsLeader(one) && one.beganMs < (T3?.atMs ?? Infinity));
  const dcsLeaderLostMs = ofDcs?.effective ? ofDcs.effective.t - (quorumBackMs ?? T0?.atMs ?? upBeforeMs) : undefined;
  const mayServe = isKilled || (mode === 'isolated' && cause && maySpareClients(facts, config, cause));
  // The fault has acted between the request and the proof.
  const servedMs =
    mayServe && T0 && T1 && T1.atMs > T0.atMs ? { minMs: T1.atMs - T0.atMs, maxMs: T1.atMs - upBeforeMs } : undefined;
  const up = membersAt(nodes, site).filter((node) => wasUp(facts, node, upBeforeMs));
  const { stack } = scenario;
  const standbys = {
    patroni: config.patroni,
    ...writtenIn(stack, up, config.patroni.ttlMs),
    synchronous: findSyncKey(facts, upBeforeMs)?.standbys.length ?? 1,
    confirmers: up.filter((node) => mayConfirm(readTags(stack.tags?.[node]), start?.versions.patroni ?? '')).length,
  };
  return {
    config,
    mode,
    dcs: recordedDcs(start?.nodes),
    writePacingMs,
    patroniVersion: start?.versions.patroni,
    members: up.length,
    commitsWait: standbys.commitsWait,
    standbyRetryMs: findStandbyRetryMs(stack),
    standbyAhead: findStandbyAhead(mode, standbys),
    lacksQuorum: willLackQuorum(mode, standbys, start?.versions.patroni),
    awaitsChoice: willAwaitChoice(mode, standbys),
    work: leaderWorkIn(facts, { fromMs: upBeforeMs, toMs: T8?.atMs ?? Infinity }),
    oldLeaderBackMs: T0 && T1 && T9 && T9.atMs - Math.min(T0.atMs, T1.atMs),
    sinceFailsafeMs: config.patroni.failsafeMode && T3 ? sinceFailsafe(facts, T3.atMs) : undefined,
    servedMs,
    isFrozen: !!cause?.step && traitsOf(cause.step).container === 'frozen',
    quorumBackMs: quorumBackMs === undefined ? undefined : quorumBackMs - upBeforeMs,
    dcsLeaderLostMs: quorumBackMs === undefined ? dcsLeaderLostMs : Math.max(0, dcsLeaderLostMs ?? 0),
  };
}

/** A user's own cluster is cut between its nodes. That may be no cut for clients of the leader, or of a proxy on its host. */
function maySpareClients(facts: Facts, config: EffectiveConfig, cause: Injection): boolean {
  const { isDirect, movesAddress } = routerModelOf(config);
  return (
    (isDirect === true && !cause.effective?.isSilent) || movesAddress === true || ownProxyOf(facts, cause) !== null
  );
}

/** Whether the last probe before that time found the node up; true where there was none. */
function wasUp({ probesByNode }: Facts, node: string, ms: number): boolean {
  return (lastBefore(probesByNode.get(node) ?? [], ({ t }) => t >= ms)?.outcome ?? 'ok') === 'ok';
}
