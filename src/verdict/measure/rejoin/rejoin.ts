import { findFault, traitsOf } from '../../../scenario/faults/registry.js';
import type { Probe } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { hits, isOpenEnded, type Injection } from '../events/injections.js';
import { holderAt, isPrimary, type Leadership } from '../failover/leader.js';
import { lsnBytes } from '../../../core/lsn.js';
import { milestone } from '../failover/milestones.js';
import { meansOf } from './rejoin-means.js';
import { shutdownsOf } from '../events/silences.js';
import { lastBefore } from '../../../core/sorted.js';
import { restoresAgain, STALLED_MS, streamsAgain } from './streaming.js';
import { obstacleOf, type Obstacle } from './stuck-node.js';
import type { Milestone, Rejoin } from '../results.js';
import { healedByBoot } from '../cluster/watchdog.js';
import { TIMEOUT } from '../outage/outage.js';

export interface RejoinFacts extends Recovery {
  /** The recoveries from the same step in the other rounds. */
  later: Recovery[];
}

export interface Recovery extends Rejoin {
  healedMs: number | null;
  /** T9. */
  streaming: Milestone | null;
  /** The node leads at the end, so it had nothing to rejoin. */
  leads: boolean;
  /** Why it did not come back; null: it did, or nothing tells. */
  obstacle: Obstacle | null;
}

/** The node did not come back, or never left. */
const NOTHING: Omit<Recovery, 'node' | 'healedMs'> = {
  means: 'none',
  ms: null,
  evidence: [],
  streaming: null,
  leads: false,
  obstacle: null,
};

/**
 * How the target of the causing injection came back; with several rounds, also the targets of the same step in the
 * other rounds (`later`). A target without PostgreSQL (etcd, HAProxy) has nothing to rejoin.
 */
export function rejoinOf(
  facts: Facts,
  injections: readonly Injection[],
  leadership: Leadership,
  rounds: number,
): RejoinFacts {
  const { causedBy } = leadership;
  if (!causedBy) return { ...NOTHING, node: null, healedMs: null, later: [] };
  const stepOf = ({ step, command }: Injection) => step ?? command?.step ?? null;
  const isOfNode = ({ beside, node }: Injection): boolean => beside === undefined || facts.patroniNodes.includes(node);
  const others = injections.filter(
    (other) =>
      rounds > 1 &&
      other !== causedBy &&
      isOfNode(other) &&
      stepOf(other) !== null &&
      stepOf(other) === stepOf(causedBy),
  );
  const recovery = (injection: Injection) => recoveryOf(facts, injection, leadership);
  const departure = rounds === 1 ? departureDuring(injections, causedBy) : null;
  return { ...recovery(departure ?? causedBy), later: others.map(recovery) };
}

/**
 * The last fault that took the same node away and was healed while the one behind the failover was still in force. The
 * node could come back from that heal on, even over a network that was still slow.
 */
function departureDuring(injections: readonly Injection[], causedBy: Injection): Injection | null {
  const { node } = causedBy;
  const until = causedBy.healed?.t ?? Number.POSITIVE_INFINITY;
  const during = injections.filter(
    (one) => one.beganMs > causedBy.beganMs && (one.healed?.t ?? until) < until && hits(one, node) && takesAway(one),
  );
  return during.at(-1) ?? null;
}

/** How the target of the injection behind one failover came back. */
export function recoveryOfTarget(facts: Facts, causedBy: Injection | null, leadership: Leadership): Recovery {
  return causedBy ? recoveryOf(facts, causedBy, leadership) : { ...NOTHING, node: null, healedMs: null };
}

/** Whether the fault took its node away. One that Patroni itself undoes does not: its recovery begins with the call. */
function takesAway(injection: Injection): boolean {
  return injection.step !== null && !returnsByItself(injection) && traitsOf(injection.step).nodeSilent;
}

function returnsByItself(injection: Injection): boolean {
  return isOpenEnded(injection) || findFault(injection.fault)?.returnsFrom === 'injection';
}

interface Situation {
  /** The node to follow. */
  leader: string | null;
  timeline: number | null;
}

/**
 * The cluster that the node had to rejoin: as it was from the heal, or from the failover that the fault caused, until
 * the next leader lost the key. Later failovers move the node's stream once more, which is no part of its rejoin.
 */
function situation(facts: Facts, node: string, injection: Injection, { after, timelineAfter }: Leadership): Situation {
  const { leaderKeys: keys, acks, config } = facts;
  const { beganMs, healed } = injection;
  const led = holderAt(keys, beganMs) === node;
  // A key that was lost later was lost for another reason. When an operation moves it is up to the operation.
  const isOperation = returnsByItself(injection);
  const latestMs = isOperation || !healed ? Number.POSITIVE_INFINITY : healed.t + (config?.patroni.ttlMs ?? 0);
  const taken = led ? keys.find(({ t, op }) => t > beganMs && t <= latestMs && op === 'put') : undefined;
  const sinceMs = Math.max(isOperation ? beganMs : (healed?.t ?? 0), taken?.t ?? 0);
  const leader = holderAt(keys, sinceMs);
  const lost = keys.find(({ t, op, holder }) => t > sinceMs && (op === 'delete' || holder !== leader));
  if (!lost || leader === null) return { leader: after, timeline: timelineAfter };
  return { leader, timeline: lastBefore(acks, ({ t }) => t >= lost.t)?.timeline ?? null };
}

function recoveryOf(facts: Facts, fault: Injection, leadership: Leadership): Recovery {
  const injection = healedByBoot(facts, fault);
  const node = facts.patroniNodes.includes(injection.node) ? injection.node : null;
  const { healing, healed } = injection;
  const nothing = { ...NOTHING, node, healedMs: healed?.t ?? null };
  if (node === null) return nothing;
  const { leader, timeline } = situation(facts, node, injection, leadership);
  if (leader === node) return { ...nothing, leads: true };

  if (!healed) return nothing;
  const healedMs = healed.t;
  // An operation has nothing to heal: if the node left, its recovery counts from the call. That of a command counts
  // from when it left, since a script may do other things first.
  const untilMs = isOpenEnded(injection) ? Infinity : healedMs;
  const leftMs = returnsByItself(injection) ? leftAt(facts, node, injection.beganMs, untilMs) : null;
  // A heal is proven a moment after it worked; by then the node may have begun to come back.
  const fromMs = leftMs ?? healing?.t ?? healedMs - healed.unc;
  const notBack = (): Recovery => {
    const obstacle = obstacleOf(facts, node, fromMs);
    if (!obstacle && !isSeenOut(facts, node, fromMs)) return { ...nothing, means: 'unknown' };
    return { ...nothing, obstacle, evidence: obstacle?.evidence ?? [] };
  };
  if (neverLeft(facts, node, injection.beganMs, healedMs)) {
    const missedTo = stalledAt(facts, node, leader, healedMs);
    if (missedTo === null) return { ...nothing, node: null };
    const caughtUp = receives(facts, node, fromMs, missedTo);
    if (!caughtUp) return notBack();
    return { ...nothing, ms: Math.max(0, caughtUp.atMs - healedMs), evidence: [caughtUp.event], streaming: caughtUp };
  }
  const restoring = restoresAgain(facts, node, fromMs, timeline);
  const streaming = restoring ?? streamsAgain(facts, node, fromMs, timeline);
  if (!streaming) return leadership.after === node ? { ...nothing, leads: true } : notBack();
  return {
    ...nothing,
    ...meansOf(facts, node, { fromMs: injection.beganMs, toMs: streaming.atMs }, fromMs),
    ...(restoring && { followsArchive: true }),
    ms: Math.max(0, streaming.atMs - (leftMs === null ? healedMs : injection.command ? leftMs : injection.beganMs)),
    since: leftMs === null ? 'heal' : nameStart(injection),
    ...(leftMs === null ? endOfShutdown(facts, node, healedMs, streaming.atMs) : {}),
    streaming,
  };
}

/** What the recovery of a node that returns by itself counts from. */
function nameStart({ command, operation }: Injection): NonNullable<Rejoin['since']> {
  if (command) return 'leaving';
  return operation === undefined ? 'fault' : 'call';
}

const probesOf = (facts: Facts, node: string): readonly Probe[] => facts.probesByNode.get(node) ?? [];
const isStreaming = ({ outcome, walReceiver }: Probe) => outcome === 'ok' && walReceiver === 'streaming';

/**
 * Whether all probes during the fault found the node streaming. Such a node has nothing to rejoin, unless it was cut
 * off and its walreceiver did not notice (`stalledAt`).
 */
function neverLeft(facts: Facts, node: string, fromMs: number, toMs: number): boolean {
  const during = probesOf(facts, node).filter(({ t }) => t >= fromMs && t <= toMs);
  return during.length > 0 && during.every(isStreaming);
}

/** Whether a node without a sign of its rejoin was looked at, and nothing suggests that it follows all the same. */
function isSeenOut(facts: Facts, node: string, fromMs: number): boolean {
  const waits = facts.waits.filter(({ what, t }) => what === 'recovered' && t >= fromMs);
  if (waits.some(({ reached, without }) => reached && without !== node)) return false;
  // Without a wait, its next segment may simply not be due yet.
  if (facts.members.findLast((state) => state.node === node)?.followsArchive) return waits.length > 0;
  return (
    probesOf(facts, node).some(({ t }) => t >= fromMs) ||
    facts.finalReads.some((read) => read.node === node && !read.ok)
  );
}

/** When a probe first found the node neither leading nor streaming, between those times; null: never. */
function leftAt(facts: Facts, node: string, fromMs: number, toMs: number): number | null {
  const probes = probesOf(facts, node).filter(({ t }) => t >= fromMs);
  const away = probes.find((probe, index) => {
    const next = probes[index + 1];
    // One probe can time out on a node that goes on streaming.
    const isLate = probe.code === TIMEOUT && next !== undefined && isStreaming(next);
    return probe.t <= toMs && !isPrimary(probe) && !isStreaming(probe) && !isLate;
  });
  return away?.t ?? null;
}

/**
 * The leader's WAL position in bytes at the heal, if the node was behind it and had received nothing for STALLED_MS;
 * null: it was not stalled. A walreceiver that hears nothing reports `streaming` until `wal_receiver_timeout`, which is
 * 60 s.
 */
function stalledAt(facts: Facts, node: string, leader: string | null, healedMs: number): number | null {
  const own = probesOf(facts, node);
  const now = lsnBytes(lastBefore(own, ({ t }) => t > healedMs)?.receivedLsn);
  const earlier = lsnBytes(lastBefore(own, ({ t }) => t > healedMs - STALLED_MS)?.receivedLsn);
  const written = lsnBytes(lastBefore(probesOf(facts, leader ?? ''), ({ t }) => t > healedMs)?.lsn);
  return now !== null && now === earlier && written !== null && written > now ? written : null;
}

/** T9 of a stream that stalled without breaking: the first probe that finds the missed WAL received. */
function receives(facts: Facts, node: string, fromMs: number, bytes: number): Milestone | null {
  const probe = probesOf(facts, node).find(
    ({ t, receivedLsn }) => t >= fromMs && (lsnBytes(receivedLsn) ?? 0) >= bytes,
  );
  return probe ? milestone(probe) : null;
}

/**
 * When PostgreSQL ended a shutdown that was under way at the heal. It waits for connections that HAProxy has forgotten
 * (docs/reference/findings.md#slow-rejoin).
 */
function endOfShutdown(facts: Facts, node: string, healedMs: number, backMs: number): Pick<Rejoin, 'shutdownMs'> {
  const underWay = shutdownsOf(node, facts).find(
    ({ fromMs, toMs }) => fromMs < healedMs && toMs >= healedMs && toMs < backMs,
  );
  return underWay ? { shutdownMs: underWay.toMs - healedMs } : {};
}
