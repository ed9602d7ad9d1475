import { routerModelOf } from '../../../cluster/components/router-models.js';
import type { Write } from '../../../history/events.js';
import { faultOf, traitsOf } from '../../../scenario/faults/registry.js';
import { silencesStandby } from '../../../scenario/file/worst-case.js';
import type { Analysis } from '../analysis.js';
import { findLongestDowntime, boundDowntime } from './downtime.js';
import { durationOf, type Outage } from './outage.js';
import { outageBounds } from './write-outage.js';
import type { DurationRange } from '../../../core/units.js';

/** An outage as it would have been if each periodic check that no fault can be aimed at had come as late as it can. */
export interface WorstOutage {
  measuredMs: number;
  /** The part of the check's interval that this run happened not to use. */
  unusedMs: number;
  /** Whose check that is, as a noun: "HAProxy's checks". */
  of: string;
  /** The least and the most that both together can be. */
  between: DurationRange;
}

type Unused = Pick<WorstOutage, 'unusedMs' | 'of'>;

/** Less than this is within the error of the measurement. */
const LEAST_MS = 50;
/** The observer of a proxy may see a server come up this long after the load has. */
const SEEN_LATE_MS = 1000;

/** Returns the outage that is longest with its unused part; null if there is none, or the limit is no worst case. */
export function findWorstOutage(analysis: Analysis): WorstOutage | null {
  const { facts, outage, limits } = analysis;
  if (!limits.writeOutage?.isWorstCase) return null;
  const downtime = findLongestDowntime(analysis);
  const measured = outage.all.map((one) => ({ one, ms: durationOf(one), between: outageBounds(facts, one) }));
  if (downtime) measured.push({ one: downtime, ms: downtime.downMs, between: boundDowntime(facts, downtime) });
  const all = measured.map(({ one, ms, between }): WorstOutage => {
    const ofCheck = measureRouterCheck(analysis, one) ?? measureLeaderLoop(analysis, one) ?? NONE;
    const ofCut = measureSparedLoad(analysis, one);
    const unusedMs = ofCheck.unusedMs + ofCut.unusedMs;
    const { of } = ofCut.unusedMs > ofCheck.unusedMs ? ofCut : ofCheck;
    return {
      measuredMs: ms,
      unusedMs,
      of,
      between: { minMs: between.minMs + unusedMs, maxMs: between.maxMs + unusedMs },
    };
  });
  const [worst] = all.toSorted((a, b) => b.between.maxMs - a.between.maxMs);
  return worst && worst.unusedMs >= LEAST_MS ? worst : null;
}

const NONE: Unused = { unusedMs: 0, of: '' };

/** A cut spares the load's own way to the leader. A client that it hits is down from the cut on, not from the demotion. */
function measureSparedLoad({ injections }: Analysis, { fromMs, toMs, last, first }: Outage<Write>): Unused {
  const cut = injections.findLast(
    ({ step, node, beganMs, healing }) =>
      step !== null &&
      faultOf(step).effect?.(step).kind === 'cut' &&
      traitsOf(step).takesNodeAway &&
      node === last.node &&
      node !== first?.node &&
      beganMs < fromMs &&
      (healing?.t ?? Infinity) > toMs,
  );
  if (!cut?.effective) return NONE;
  return { unusedMs: Math.max(0, fromMs - cut.effective.t), of: 'the cut, for clients that are cut off too' };
}

/** A router that polls finds a node at its next check, which may have been just over when the node became ready. */
function measureRouterCheck({ facts }: Analysis, { fromMs, toMs, first }: Outage<Write>): Unused | undefined {
  const node = first?.node;
  const polling = facts.config && routerModelOf(facts.config).polling?.(facts.config);
  if (!polling || node === undefined) return undefined;
  const isInside = ({ t }: { t: number }): boolean => t > fromMs && t <= toMs + SEEN_LATE_MS;
  const views = facts.proxyServers.filter((one) => one.backend === 'postgres_rw' && one.server === node);
  const admitted = views.find((one, index) => isInside(one) && one.up && views[index - 1]?.up === false);
  const taken = facts.leaderKeys.find((one) => isInside(one) && one.op === 'put' && one.holder === node);
  if (!taken && !admitted) return undefined;
  const direct = facts.directWrites.find((one) => one.target === node && one.outcome === 'ok' && one.startMs > fromMs);
  const writableMs = Math.min(direct?.t ?? toMs, toMs);
  // The check follows the leader key, which comes before the promotion.
  const readyMs = taken?.t ?? writableMs;
  const routedMs = Math.min(Math.max(admitted?.t ?? toMs, writableMs), toMs);
  const unusedMs = readyMs + polling.intervalMs + polling.confirmMs - routedMs;
  return { unusedMs: Math.min(Math.max(0, unusedMs), polling.intervalMs), of: `${polling.title}'s checks` };
}

/** When the key of a silent synchronous standby has expired, the leader names another in its next cycle. */
function measureLeaderLoop({ facts, injections }: Analysis, outage: Outage<Write>): Unused | undefined {
  const { patroni } = facts.config ?? {};
  const { last, first } = outage;
  if (!patroni?.synchronousMode || first?.node !== last.node || durationOf(outage) <= patroni.loopWaitMs)
    return undefined;
  const isOfStandby = injections.some(
    ({ step, node, beganMs, healing }) =>
      step !== null &&
      silencesStandby(step) &&
      node !== last.node &&
      facts.patroniNodes.includes(node) &&
      beganMs < outage.toMs &&
      (healing?.t ?? Infinity) > outage.toMs,
  );
  if (!isOfStandby) return undefined;
  const usedMs = Math.max(0, durationOf(outage) - patroni.ttlMs);
  return { unusedMs: Math.max(0, patroni.loopWaitMs - usedMs), of: "the leader's HA loop" };
}
