import type { LeaderKey, LogLine } from '../../history/events.js';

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
