import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../analysis.js';
import { estimateRewindWaitMs, findReplyWaitMs } from '../../model/standby-reply.js';
import { findSyncKey } from '../cluster/sync-key.js';
import type { FailureMode } from '../../model/predictions.js';
import type { Interval } from '../../../core/interval.js';
import type { Timer } from './timers.js';

/** The leader sends all its WAL to every standby before it stops. */
const ORDERLY: readonly FailureMode[] = ['graceful', 'switchover', 'cut-from-dcs'];

/** Returns the standby whose rewind the first commit on the new leader waited for, in strict synchronous mode. */
export function findAwaitedRewind({
  facts,
  leadership,
  milestones,
}: Analysis): { node: string; t: number } | undefined {
  const { T4, T8 } = milestones;
  if (!facts.config?.patroni.synchronousModeStrict || !T4 || !T8) return undefined;
  return facts.logs.find(
    ({ tag, node, t }) => tag === 'rewind-start' && node !== leadership.before && t > T4.atMs && t < T8.atMs,
  );
}

/**
 * Whether the first commit can need a standby that is ahead of the new leader. Only the synchronous standby may be
 * promoted, and the last WAL of a dying leader can reach all but that one. With quorum commit, the one that is ahead wins.
 */
function canAwaitRewind({ facts, milestones, predictions, leadership }: Analysis): boolean {
  const patroni = facts.config?.patroni;
  if (!patroni?.synchronousModeStrict || patroni.quorumCommit || !leadership.change) return false;
  if (!predictions || predictions.awaitsOldLeader || ORDERLY.includes(predictions.mode)) return false;
  return (findSyncKey(facts, milestones.T0?.atMs ?? 0)?.standbys.length ?? 1) === 1;
}

/**
 * Adds the wait for such a standby to the timers of an outage, whether this run has met it or not. A router checks
 * meanwhile, so only the longer of the two counts.
 */
export function addStandbyWait(timers: Timer[], { fromMs, toMs }: Interval, analysis: Analysis): Timer[] {
  const { facts, milestones } = analysis;
  const [rewind, promotedMs] = [findAwaitedRewind(analysis), milestones.T6?.atMs];
  if (promotedMs === undefined || promotedMs < fromMs || promotedMs > toMs || !facts.config) return timers;
  if (!rewind && !canAwaitRewind(analysis)) return timers;
  const { patroni } = facts.config;
  const streams =
    rewind && facts.logs.find(({ tag, node, t }) => tag === 'streaming' && node === rewind.node && t > rewind.t);
  // The log's clock can put the line a little after the first commit.
  const streamsMs = rewind ? Math.min(streams?.t ?? toMs, toMs) : promotedMs;
  const repliedMs = streamsMs + findReplyWaitMs(streamsMs - promotedMs, patroni);
  const endMs = Math.max(rewind ? repliedMs : 0, promotedMs + estimateRewindWaitMs(patroni));
  const unusedMs = Math.max(0, endMs - toMs);
  const wait = { of: "a standby's rewind", used: { fromMs: streamsMs, toMs: Math.min(endMs, toMs) }, unusedMs };
  const shorten = (timer: Timer): Timer => ({ ...timer, unusedMs: Math.max(0, timer.unusedMs - unusedMs) });
  return [...timers.map((timer) => (timer.isOfRouter && timer.used ? shorten(timer) : timer)), wait];
}

/** A sentence on that wait; empty if there was none. */
export function describeAwaitedRewind(analysis: Analysis): string {
  const rewind = findAwaitedRewind(analysis);
  const { T6, T8 } = analysis.milestones;
  if (!rewind || !T6 || !T8) return '';
  return `After the promotion, commits waited ${formatDuration(T8.atMs - T6.atMs)} for ${rewind.node}, which was ahead and needed pg_rewind.`;
}
