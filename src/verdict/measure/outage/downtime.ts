import type { DurationRange } from '../../../core/units.js';
import type { Write } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import { phaseStart, type Facts } from '../events/facts.js';
import { lateAround } from '../harness/harness.js';
import { durationOf, totalOf, type Interval } from '../../../core/interval.js';
import { groupOutages } from './find-outages.js';
import { SHORT_PAUSE_MS, type Outage } from './outage.js';
import { firstFailure, outageBounds } from './write-outage.js';
import { findMax } from '../../../core/extremes.js';

/** Write outages of one fault with only a moment between them. Their sum is held against `writeOutage`, or a drill's RTO. */
export interface Downtime extends Outage<Write> {
  parts: Outage<Write>[];
  /** The sum of the parts, without the moments between them. */
  downMs: number;
}

/** Writes have recovered once they have been back for this long, or for longer than they were down. */
export const RECOVERED_MS = 5000;
/** A step can see that writes are back, and the next one begin, this long before the load does. */
const STEP_AHEAD_MS = 1000;

/** When an interrupt, an error or a kill cut the load short; Infinity if the load ran to its end. */
export function findCutOffMs({ aborted, phases }: Facts): number {
  return aborted && phaseStart(phases, 'drain') === undefined ? aborted.t : Infinity;
}

export function isCutShort({ facts }: Pick<Analysis, 'facts'>): boolean {
  return findCutOffMs(facts) < Infinity;
}

/** Groups the outages of a route or a client that are of one failure: they follow closely, with no step between. */
export function groupByFailure<O extends Interval>(outages: readonly O[], { facts, injections }: Analysis): O[][] {
  const actionsMs = [
    ...injections.map(({ beganMs }) => beganMs),
    ...facts.steps.filter(({ stage }) => stage === 'began').map(({ t }) => t),
  ];
  return groupOutages(outages, (group, next) => {
    const backMs = findMax(group.map(({ toMs }) => toMs));
    const isSoon = next.fromMs - backMs < Math.min(RECOVERED_MS, Math.max(totalOf(group), durationOf(next)));
    const latestMs = Math.min(next.toMs, next.fromMs + STEP_AHEAD_MS);
    return isSoon && !actionsMs.some((ms) => ms > backMs - STEP_AHEAD_MS && ms < latestMs);
  });
}

/** Returns the downtimes of one route, the longest first. */
export function listDowntimes({ facts, outage }: Pick<Analysis, 'facts' | 'outage'>, analysis: Analysis): Downtime[] {
  const all = outage.all.flatMap((one) => clipAtCutOff(one, facts));
  const pauses = new Set(all.filter((one) => isSlowCommit(one, facts)));
  const others = all.filter((one) => !pauses.has(one));
  const groups = [...groupByFailure(others, analysis), ...[...pauses].map((pause) => [pause])];
  const downtimes = groups.flatMap((parts): Downtime | [] => {
    const [earliest, latest] = [parts[0], parts.at(-1)];
    if (!earliest || !latest) return [];
    return { ...earliest, toMs: latest.toMs, first: latest.first, parts, downMs: totalOf(parts) };
  });
  return downtimes.sort((a, b) => b.downMs - a.downMs);
}

/** That of the load; null where writes were never down. */
export function findLongestDowntime(analysis: Analysis): Downtime | null {
  return listDowntimes(analysis, analysis)[0] ?? null;
}

/** A short pause in which no write failed is added to nothing. A busy machine has many of them after a failover. */
function isSlowCommit(pause: Outage<Write>, facts: Facts): boolean {
  const isShort = durationOf(pause) - lateAround(facts, pause.toMs) < SHORT_PAUSE_MS;
  return isShort && !pause.isRestart && pause.first !== null && firstFailure(facts, pause) === undefined;
}

/** The clean-up after a break is no part of the run. A lost engine takes the twin with it, at an unknown time. */
function clipAtCutOff(outage: Outage<Write>, facts: Facts): Outage<Write>[] {
  const cutOffMs = findCutOffMs(facts);
  if (cutOffMs === Infinity || (outage.first && outage.toMs <= cutOffMs)) return [outage];
  if (outage.fromMs >= cutOffMs || facts.aborted?.code === 'ENGINE_LOST') return [];
  return [{ ...outage, toMs: Math.min(outage.toMs, cutOffMs), first: null }];
}

/** The least and the most that the true downtime can have been, as far as the run saw it. */
export function boundDowntime(facts: Facts, { parts }: Downtime): DurationRange {
  return parts
    .map((part) => outageBounds(facts, part))
    .reduce((sum, one) => ({ minMs: sum.minMs + one.minMs, maxMs: sum.maxMs + one.maxMs }));
}
