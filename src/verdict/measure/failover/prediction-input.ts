import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import { readTags } from '../../../cluster/components/patroni/tags.js';
import { membersAt, siteOf } from '../../../cluster/components/sites.js';
import type { EffectiveConfig } from '../../../history/events.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../analysis.js';
import { mayConfirm } from '../../hazards/promises.js';
import { findStandbyAhead, willAwaitChoice, willLackQuorum } from '../../model/strict-mode.js';
import { writtenIn } from '../cluster/configuration.js';
import { findSyncKey } from '../cluster/sync-key.js';
import { resetDuring } from '../cluster/watchdog.js';
import type { Facts } from '../events/facts.js';
import { hitsDcsLeader, killedAfterMs } from '../events/injections.js';
import { lastBefore } from '../../../core/sorted.js';
import type { FailureMode, PredictionInput } from '../../model/predictions.js';
import { ownProxyOf } from '../routes/own-proxy.js';
import { sinceFailsafe } from '../../model/after-failsafe.js';
import { leaderWorkIn } from '../rejoin/leader-work.js';

export type PredictedFrom = Pick<Analysis, 'facts' | 'scenario' | 'milestones' | 'injections'>;

/** What the bounds of a run follow from. */
export function predictionInput(
  { facts, scenario, injections, milestones: { T0, T1, T3, T8, T9 } }: PredictedFrom,
  config: EffectiveConfig,
  mode: FailureMode,
): PredictionInput {
  const { start, writePacingMs } = facts;
  const nodes = start?.nodes ?? [];
  const cause = injections.find(({ effective }) => effective?.id === T0?.event);
  const site = siteOf(nodes, cause?.node);
  // From the request on: the leader stops answering before the fault is known to be in force.
  const upBeforeMs = cause?.beganMs ?? T0?.atMs ?? 0;
  const reset = cause && resetDuring(facts, cause);
  const endedMs = T0 && reset ? reset.t - T0.atMs : cause && killedAfterMs(cause);
  const ofDcs = injections.findLast((one) => hitsDcsLeader(one) && one.beganMs < (T3?.atMs ?? Infinity));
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
    standbyAhead: findStandbyAhead(mode, standbys),
    lacksQuorum: willLackQuorum(mode, standbys, start?.versions.patroni),
    awaitsChoice: willAwaitChoice(mode, standbys),
    work: leaderWorkIn(facts, { fromMs: upBeforeMs, toMs: T8?.atMs ?? Infinity }),
    oldLeaderBackMs: T1 && T9 && T9.atMs - T1.atMs,
    sinceFailsafeMs: config.patroni.failsafeMode && T3 ? sinceFailsafe(facts, T3.atMs) : undefined,
    resetMs: T0 && T3 && endedMs !== undefined && T0.atMs + endedMs < T3.atMs ? endedMs : undefined,
    isFrozen: !!cause?.step && traitsOf(cause.step).container === 'frozen',
    isSilent: cause?.effective?.isSilent,
    wroteThroughOwnProxy: ownProxyOf(facts, cause) !== null,
    dcsLeaderLostMs: T0 && ofDcs?.effective ? ofDcs.effective.t - T0.atMs : undefined,
  };
}

/** Whether the last probe before that time found the node up; true where there was none. */
function wasUp({ probesByNode }: Facts, node: string, ms: number): boolean {
  return (lastBefore(probesByNode.get(node) ?? [], ({ t }) => t >= ms)?.outcome ?? 'ok') === 'ok';
}
