import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../analysis.js';
import { findReplyWaitMs } from '../bounds/standby-reply.js';
import type { Interval } from '../run-result.js';
import type { Timer } from './timers.js';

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

/** The wait for that standby's first confirmation, once it streams again. */
export function measureStandbyReply(analysis: Analysis, { fromMs, toMs }: Interval): Timer | undefined {
  const { facts, milestones } = analysis;
  const rewind = findAwaitedRewind(analysis);
  if (!rewind || rewind.t < fromMs || rewind.t > toMs || !milestones.T6 || !facts.config) return undefined;
  const streams = facts.logs.find(({ tag, node, t }) => tag === 'streaming' && node === rewind.node && t > rewind.t);
  // The log's clock can put the line a little after the first commit.
  const streamsMs = Math.min(streams?.t ?? toMs, toMs);
  const endMs = streamsMs + findReplyWaitMs(streamsMs - milestones.T6.atMs, facts.config.patroni.loopWaitMs);
  const used = { fromMs: streamsMs, toMs: Math.min(endMs, toMs) };
  return { of: "the standby's first confirmation", used, unusedMs: Math.max(0, endMs - toMs) };
}

/** A sentence on that wait; empty if there was none. */
export function describeAwaitedRewind(analysis: Analysis): string {
  const rewind = findAwaitedRewind(analysis);
  const { T6, T8 } = analysis.milestones;
  if (!rewind || !T6 || !T8) return '';
  const wasProvoked = analysis.facts.waits.some(({ what, reached }) => what === 'standby-ahead' && reached);
  const wait = `After the promotion, commits waited ${formatDuration(T8.atMs - T6.atMs)} for ${rewind.node}, which was ahead and needed pg_rewind.`;
  return wasProvoked ? `${wait} The run provoked this worst case of strict mode.` : wait;
}
