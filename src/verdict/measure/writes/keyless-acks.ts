import { watchesDcs } from '../../../cluster/components/dcs-models.js';
import type { Facts } from '../events/facts.js';
import { lowerBound } from '../../../core/sorted.js';
import { holderAt, mayHaveHeldTheKey } from '../failover/leader.js';
import type { Interval } from '../../../core/interval.js';
import { demotedWithinMs } from '../../model/lease.js';
import type { Ends, TimelineAck } from './split-brain.js';

/** For each write of a primary without the leader key: the rightful leader's acknowledgements from then on. */
export type KeylessAcks = ReadonlyMap<TimelineAck, Ends>;

type AcksByNode = ReadonlyMap<string, readonly TimelineAck[]>;

/**
 * Finds the writes of a replica that left recovery without the leader key, as after `pg_ctl promote`, while the holder
 * of the key went on taking writes. Its timeline is the newer one, but its writes are the stale ones. Those that
 * the harness itself has `provoked` are kept apart.
 */
export function findKeylessAcks(
  facts: Facts,
  acksByNode: AcksByNode,
): { keyless: KeylessAcks; provoked: ReadonlySet<TimelineAck> } {
  const found = { keyless: new Map<TimelineAck, Ends>(), provoked: new Set<TimelineAck>() };
  // Each site and each new cluster has a leader key of its own.
  if (facts.sites.length > 0 || facts.newClustersMs.length > 0) return found;
  for (const [node, acks] of acksByNode) {
    for (const keyless of listPromotionsWithoutKey(facts, node, acks)) {
      const [{ t: beganMs, timeline }] = keyless;
      const rightful = listAcksOfHolders(facts, acksByNode, node).filter(
        (ack) => ack.startMs > beganMs && ack.timeline <= timeline,
      );
      const [first, last] = [rightful[0], rightful.at(-1)];
      if (!first || !last) continue;
      if (isProvoked(facts, node, keyless)) for (const ack of keyless) found.provoked.add(ack);
      else for (const ack of keyless) found.keyless.set(ack, { first, last });
    }
  }
  return found;
}

/** A command that does not wait for the promotion ends at most this long before the node's first write. */
const PROMOTION_MS = 5000;

/**
 * Whether our own step promoted the node, only our own probes wrote to it, and Patroni demoted it in time. No
 * configuration can prevent these writes, since Patroni acts only in its next cycle.
 */
function isProvoked({ steps, config }: Facts, node: string, acks: [TimelineAck, ...TimelineAck[]]): boolean {
  const [fromMs, toMs] = [acks[0].t, (acks.at(-1) ?? acks[0]).t];
  const own = steps.filter((step) => step.node === node && step.effect === 'change');
  const isOurs = own.some(({ stage, t, action }) => {
    const endedMs = own.find((one) => one.action === action && one.stage !== 'began')?.t ?? t;
    return stage === 'began' && t < fromMs && fromMs <= endedMs + PROMOTION_MS;
  });
  const isRouted = acks.some(({ kind }) => kind === 'write');
  return isOurs && !isRouted && config !== null && toMs - fromMs <= demotedWithinMs(config.patroni);
}

/** For each time that the node left recovery without the key: its acknowledgements until it took the key, if ever. */
function listPromotionsWithoutKey(
  facts: Facts,
  node: string,
  acks: readonly TimelineAck[],
): [TimelineAck, ...TimelineAck[]][] {
  const asReplica = (facts.probesByNode.get(node) ?? []).filter(({ inRecovery }) => inRecovery === true);
  const byLastProbe = Map.groupBy(acks, (ack) => asReplica[lowerBound(asReplica, ({ t }) => t > ack.t) - 1]);
  return [...byLastProbe].flatMap(([probe, [first, ...later]]) => {
    if (!probe || !first) return [];
    // The watch may see a change of the key only after the first write of its new holder.
    const promotion = { fromMs: probe.startMs, toMs: first.t + (facts.config?.patroni.loopWaitMs ?? 0) };
    if (mayHaveHeldTheKey(facts.leaderKeys, node, promotion) || wasKeyUnobserved(facts, promotion)) return [];
    const taken = facts.leaderKeys.find(({ t, holder }) => t > first.t && holder === node);
    return [[first, ...later.filter(({ t }) => t < (taken?.t ?? Infinity))]];
  });
}

/** What the other nodes acknowledged while they held the key, in order of time. */
function listAcksOfHolders({ leaderKeys }: Facts, acksByNode: AcksByNode, except: string): TimelineAck[] {
  return [...acksByNode]
    .filter(([node]) => node !== except)
    .flatMap(([node, acks]) => acks.filter(({ t }) => holderAt(leaderKeys, t) === node))
    .sort((a, b) => a.t - b.t);
}

function wasKeyUnobserved({ gaps }: Facts, { fromMs, toMs }: Interval): boolean {
  return gaps.some((gap) => watchesDcs(gap.observer) && gap.t > fromMs && gap.fromMs < toMs);
}
