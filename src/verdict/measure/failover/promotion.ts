import type { LeaderKey } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { HOLDUP_LINES } from '../../../history/holdup-lines.js';
import type { Analysis } from '../analysis.js';
import { acknowledgedBy } from '../writes/split-brain.js';

/**
 * Whether the node that took the leader key was seen to stay a standby, as after a failed pre_promote script. The leader
 * of a standby cluster is meant to stay one.
 */
export function missedPromotion(facts: Facts, taken: LeaderKey | null | undefined): boolean {
  if (taken?.op !== 'put' || taken.holder === undefined) return false;
  const { holder, t: fromMs } = taken;
  const later = facts.leaderKeys.filter(({ t }) => t > fromMs);
  const lostMs = later.find((key) => key.op === 'delete' || key.holder !== holder)?.t ?? Infinity;
  const probes = (facts.probesByNode.get(holder) ?? []).filter(({ t }) => t >= fromMs);
  // A node can hold the key for less than the time between two probes.
  const toMs = probes.find(({ t }) => t > lostMs)?.t ?? lostMs;
  const isOwn = ({ node, t }: { node?: string; t: number }): boolean => node === holder && t >= fromMs && t <= toMs;
  const states = [...probes.filter(({ t }) => t <= toMs), ...facts.finalReads.filter(isOwn)];
  const hasGivenUp = facts.logs.some((log) => isOwn(log) && HOLDUP_LINES['pre-promote'].test(log.line));
  // The probes end with the load, and the elections may go on.
  const isTooLate = facts.finalReads.length > 0 && fromMs > facts.load.toMs;
  return (
    (hasGivenUp || isTooLate || states.some(({ inRecovery }) => inRecovery === true)) &&
    !states.some(({ inRecovery }) => inRecovery === false) &&
    !facts.logs.some((log) => log.tag === 'accepting' && isOwn(log)) &&
    !facts.members.some((member) => /primary|master|standby.leader/.test(member.role ?? '') && isOwn(member)) &&
    !facts.acks.some(isOwn)
  );
}

/** The nodes that took the leader key since the last promotion, or since the first fault, and stayed standbys. */
export function findUnpromoted(facts: Facts): string[] {
  const puts = facts.leaderKeys.filter(({ op, t }) => op === 'put' && t >= (facts.firstFaultMs ?? 0));
  const missed = puts.slice(puts.findLastIndex((put) => !missedPromotion(facts, put)) + 1);
  return [...new Set(missed.flatMap(({ holder }) => holder ?? []))].sort();
}

/** The replica that began a split-brain by leaving recovery while the leader kept its key; null in any other run. */
export function findPromotedWithoutKey({ splitBrain }: Analysis): string | null {
  const [first] = splitBrain.all.stale;
  return first && splitBrain.keyless.has(first) ? acknowledgedBy(first) : null;
}
