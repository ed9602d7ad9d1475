import type { Analysis } from '../../measure/analysis.js';
import { findMostFrequent, grouped } from '../../../core/grouped.js';
import { findLastHeal } from '../../measure/events/heals.js';
import { SLOW_ELECTION_MS } from '../../measure/failover/holdups.js';
import { findEndlessOutage } from '../../measure/outage/endless.js';
import { durationOf, overlapMs, totalOf, type Interval } from '../../../core/interval.js';
import { Chain, isWithin, LINKS, type Break, type Link } from './links.js';

/** A link that kept writes down. */
export interface BrokenLink extends Break {
  link: Link;
  /** For about how long it was the first broken link. */
  ms: number;
  /** A moment at which it was broken: the one at which the limit passed, or else a typical one. */
  atMs?: number;
  /** It was broken when the limit passed. */
  isAtLimit?: true;
  /** It was still broken when we healed the fault or ended the run, so its length is unknown. */
  isUnmended?: true;
}

/** What the links of an outage have to explain. */
export interface Missed {
  /** How long the outage might have lasted; Infinity if its length missed nothing. */
  limitMs: number;
  /** That it began at all is a miss, as where the leader should have stayed. */
  isStart: boolean;
}

type Moment = Break & { atMs: number };

/** At how many moments of an outage the chain is followed. */
const MOMENTS = 200;
/** Observers see the start of an outage at slightly different times, so a link counts only from this share of it on. */
const LEAST_SHARE = 0.1;

/**
 * The links that explain a miss, in order of time: the one that was broken when the limit passed, the one that cost most
 * time, and the one that stayed broken. The wait for the leader key belongs to every failover, so it is among
 * them only if the timers alone miss the limit, or if no other link was broken for long.
 */
export function findBrokenLinks(analysis: Analysis, whole: Interval, { limitMs, isStart }: Missed): BrokenLink[] {
  const healMs = findHealMs(analysis, whole, limitMs);
  const outage = { fromMs: whole.fromMs, toMs: healMs ?? whole.toMs };
  const links = listLinks(analysis, outage, limitMs, healMs !== undefined || analysis.outage.neverEnded);
  if (isStart && limitMs === Infinity) return links.slice(0, 1);
  const wait = links.find((link) => isWaitForKey(analysis, link, whole));
  const others = links.filter((link) => link !== wait);
  const [longest] = others.toSorted((a, b) => b.ms - a.ms);
  const isWaitCause = others.length === 0 || doTimersMiss(analysis, whole, { wait, others, limitMs });
  const outlastsWait = !isWaitCause || (longest?.ms ?? 0) > (wait?.ms ?? 0);
  const isCause = (link: BrokenLink): boolean =>
    link === wait ? isWaitCause : !!link.isAtLimit || !!link.isUnmended || (link === longest && outlastsWait);
  return links.filter((link, index) => isCause(link) || (isStart && index === 0));
}

/** Each link that was broken for a good part of the outage, in order of time. */
function listLinks(analysis: Analysis, outage: Interval, limitMs: number, isUnended: boolean): BrokenLink[] {
  const chain = new Chain(analysis, outage);
  const stepMs = durationOf(outage) / MOMENTS;
  const moments = Array.from({ length: MOMENTS }, (_, index) => outage.fromMs + (index + 0.5) * stepMs).flatMap(
    (atMs): Moment[] => {
      const found = chain.findBreak(atMs);
      return found ? [{ ...found, atMs }] : [];
    },
  );
  // What was seen for a small part of the outage says nothing about the rest.
  if (moments.length < MOMENTS / 2) return [];
  // An election that takes its usual time is part of the wait for the key.
  const freeMs = moments.filter(({ kind }) => kind === 'key-free').length * stepMs;
  const isHeldUp = analysis.holdups.length > 0 || freeMs > SLOW_ELECTION_MS;
  const groups = [
    ...grouped(moments, (one) => (isHeldUp && one.kind === 'key-free' ? one.kind : findLink(one))).values(),
  ]
    .filter((same) => same.length >= LEAST_SHARE * MOMENTS)
    // A link that breaks for a moment at the start, and again at the end, belongs to the end.
    .sort((a, b) => findMiddle(a).atMs - findMiddle(b).atMs);
  const atLimit = moments.find(({ atMs }) => limitMs > 0 && Math.abs(atMs - outage.fromMs - limitMs) <= stepMs);
  const last = isUnended ? moments.at(-1) : undefined;
  return groups.map((same): BrokenLink => {
    const typical = findMiddle(findMostFrequent(same, ({ kind }) => kind));
    const isAtLimit = atLimit !== undefined && same.includes(atLimit);
    return {
      link: findLink(typical),
      ...typical,
      ms: Math.round(same.length * stepMs),
      atMs: Math.round((isAtLimit ? atLimit : typical).atMs),
      ...(isAtLimit && { isAtLimit }),
      ...(last && same.includes(last) && { isUnmended: true }),
    };
  });
}

function isEndless(analysis: Analysis, outage: Interval): boolean {
  const endless = findEndlessOutage(analysis);
  return endless !== undefined && isWithin({ t: endless.healMs }, outage);
}

/** The heal that has ended the outage after its limit. What was broken later belongs to the recovery. */
function findHealMs(analysis: Analysis, outage: Interval, limitMs: number): number | undefined {
  if (isEndless(analysis, outage)) return findEndlessOutage(analysis)?.healMs;
  if (analysis.outage.neverEnded) return undefined;
  const earliestMs = Math.max(limitMs === Infinity ? 0 : limitMs, durationOf(outage) / 2);
  const late = { fromMs: outage.fromMs + earliestMs, toMs: outage.toMs };
  return findLastHeal(analysis.heals, late)?.atMs;
}

function isWaitForKey({ facts }: Analysis, { kind }: Break, outage: Interval): boolean {
  const hasExpired = facts.leaderKeys.some((key) => key.op === 'delete' && isWithin(key, outage));
  return hasExpired && (kind === 'leader-silent' || kind === 'leader-cut-off');
}

function doTimersMiss(
  analysis: Analysis,
  outage: Interval,
  { wait, others, limitMs }: { wait: BrokenLink | undefined; others: readonly BrokenLink[]; limitMs: number },
): boolean {
  if (!wait || limitMs === Infinity || isEndless(analysis, outage)) return false;
  const [load] = analysis.routeOutages;
  // An outage within its limit has missed it only by the unused part of a timer. A longer one may be what they predict.
  const usualMs = Math.max(limitMs, analysis.predictions?.outage.maxMs ?? 0);
  if (durationOf(outage) <= usualMs && !others.some(({ isUnmended }) => isUnmended)) return true;
  const timers = load.records.filter((record) => overlapMs(record, outage) > 0).flatMap((record) => record.timers);
  const usedMs = totalOf(timers.flatMap(({ used }) => used ?? []));
  return Math.max(wait.ms, usedMs) + timers.reduce((sum, { unusedMs }) => sum + unusedMs, 0) > limitMs;
}

function findLink({ kind }: Break): Link {
  const [link] = Object.entries(LINKS).find(([, kinds]) => kinds.some((one) => one === kind)) ?? [];
  return link as Link;
}

function findMiddle(moments: readonly Moment[]): Moment {
  return moments[moments.length >> 1] as Moment;
}
