import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../analysis.js';
import { findReplyWaitMs } from '../../model/standby-reply.js';
import type { Interval } from '../../../core/interval.js';

type Failover = Pick<Analysis, 'facts' | 'leadership' | 'milestones' | 'predictions'>;

/** Returns the standby whose rewind the first commit on the new leader waited for, in strict synchronous mode. */
export function findAwaitedRewind({
  facts,
  leadership,
  milestones,
}: Failover): { node: string; t: number } | undefined {
  const { T4, T8 } = milestones;
  if (!facts.config?.patroni.synchronousModeStrict || !T4 || !T8) return undefined;
  return facts.logs.find(
    ({ tag, node, t }) => tag === 'rewind-start' && node !== leadership.before && t > T4.atMs && t < T8.atMs,
  );
}

/**
 * Returns how much of the wait for such a standby an outage had, and how much it was spared. Undefined if no commit can
 * wait in this failover. `usualMs` is the length of the wait on an idle machine.
 */
export function findRewindWait(
  { toMs }: Interval,
  failover: Failover,
  usualMs: number,
): { used: Interval; unusedMs: number } | undefined {
  const { facts, milestones, predictions } = failover;
  const [rewind, promotion] = [findAwaitedRewind(failover), milestones.T6 ?? milestones.T4];
  if (!promotion || !facts.config || !(rewind ?? predictions?.standbyAhead)) return undefined;
  // The clock of an observer or a log can put either moment a little after the first commit.
  const promotedMs = Math.min(promotion.atMs, toMs);
  const streams =
    rewind && facts.logs.find(({ tag, node, t }) => tag === 'streaming' && node === rewind.node && t > rewind.t);
  const streamsMs = rewind ? Math.min(streams?.t ?? toMs, toMs) : promotedMs;
  const repliedMs = streamsMs + findReplyWaitMs(streamsMs - promotedMs, facts.config.patroni);
  const endMs = Math.max(rewind ? repliedMs : 0, promotedMs + usualMs);
  return { used: { fromMs: streamsMs, toMs: Math.min(endMs, toMs) }, unusedMs: Math.max(0, endMs - toMs) };
}

/** Whether the load's outage ended by itself, but would not have if a standby had had to rewind. */
export function lacksRewindAtWorst({ routeOutages: [load] }: Analysis): boolean {
  return load.records.some(({ end, timers }) => !end && timers.some(({ isEndless }) => isEndless));
}

/** A sentence on that wait; empty if there was none. */
export function describeAwaitedRewind(analysis: Analysis): string {
  const rewind = findAwaitedRewind(analysis);
  const { T6, T8 } = analysis.milestones;
  if (!rewind || !T6 || !T8) return '';
  return `After the promotion, commits waited ${formatDuration(T8.atMs - T6.atMs)} for ${rewind.node}, which was ahead and needed pg_rewind.`;
}
