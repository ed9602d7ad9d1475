import type { EffectiveConfig, LeaderKey, LogLine } from '../../history/events.js';
import { ANSWERS_MS, formatBound, type Bound } from './bound.js';

/**
 * How long before `lostMs`, in ms, the leader last told the replicas in failsafe mode that it leads. Undefined: it did
 * not. Its log says so; without one, the time since it had its key back.
 */
export function sinceFailsafe(
  { logs, leaderKeys }: { logs: readonly LogLine[]; leaderKeys: readonly LeaderKey[] },
  lostMs: number,
): number | undefined {
  const leader = leaderKeys.findLast(({ op, t }) => op === 'put' && t < lostMs)?.holder;
  const told = logs.findLast(({ tag, node, t }) => tag === 'failsafe' && node === leader && t < lostMs);
  return told ? lostMs - told.t : keyBackFor(leaderKeys, lostMs);
}

/**
 * For how long, in ms, the leader had had its key back when it lost it again at `lostMs`. Undefined if no other key of
 * its own came before that one: it has not been without the DCS.
 */
export function keyBackFor(keys: readonly LeaderKey[], lostMs: number): number | undefined {
  const [taken, lost, held] = keys.filter(({ t }) => t < lostMs).reverse();
  const isSame = taken?.op === 'put' && lost?.op === 'delete' && held?.holder === taken.holder;
  return isSame ? lostMs - taken.t : undefined;
}

/**
 * In failsafe mode the leader tells the replicas that it leads, and they follow it for ttl, even if the leader key is
 * free meanwhile (ha.py, Failsafe.update_cluster; docs/reference/findings.md#after-failsafe). Where only the time is known at
 * which it had its key back, it last did so at most one HA cycle before that, with its attempts to reach the DCS.
 * Nothing wakes the replicas when ttl is over: they look in their next cycle.
 */
export function afterFailsafe(
  election: Bound,
  sinceFailsafeMs: number,
  { ttlMs, loopWaitMs, retryTimeoutMs }: EffectiveConfig['patroni'],
): Bound {
  const leftMs = ttlMs - sinceFailsafeMs;
  if (leftMs <= 0) return election;
  return {
    minMs: Math.max(0, leftMs - loopWaitMs - retryTimeoutMs - ANSWERS_MS),
    maxMs: leftMs + loopWaitMs + election.maxMs,
    rule:
      `ttl ${formatBound(ttlMs)} since failsafe mode: replicas follow the old leader; then ` +
      `loop_wait ${formatBound(loopWaitMs)} + ${election.rule}`,
  };
}
