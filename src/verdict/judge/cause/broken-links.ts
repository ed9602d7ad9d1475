import type { Analysis } from '../analysis.js';
import { findMostFrequent, grouped } from '../events/grouped.js';
import { durationOf } from '../outage/outage.js';
import type { Interval } from '../run-result.js';
import { Chain, LINKS, type Break, type Link } from './links.js';
import { findEndlessOutage } from '../outage/endless.js';

/** A link that kept writes down. */
export interface BrokenLink extends Break {
  link: Link;
  /** For about how long it was the first broken link. */
  ms: number;
  /** It was still broken when we healed the fault of an endless outage. */
  isUnmended?: true;
}

/** At how many moments of an outage the chain is followed. */
const MOMENTS = 200;
/** Observers see the start of an outage at slightly different times, so a link counts only from this share of it on. */
const LEAST_SHARE = 0.1;

/**
 * The link that broke first in an outage, and after it the one that cost most time, if that is another. Of an endless
 * outage, only the link that was still broken at the heal: mending any other would not have ended it.
 */
export function findBrokenLinks(analysis: Analysis, whole: Interval): BrokenLink[] {
  const unended = findEndlessOutage(analysis);
  const isEndless = unended !== undefined && whole.fromMs < unended.healMs && whole.toMs >= unended.healMs;
  const outage = isEndless ? { fromMs: whole.fromMs, toMs: unended.healMs } : whole;
  const chain = new Chain(analysis, outage);
  const stepMs = durationOf(outage) / MOMENTS;
  const moments = Array.from({ length: MOMENTS }, (_, index) => outage.fromMs + (index + 0.5) * stepMs);
  const breaks = moments.flatMap((ms) => chain.findBreak(ms) ?? []);
  // What was seen for a small part of the outage says nothing about the rest.
  if (breaks.length < MOMENTS / 2) return [];
  const links = [...grouped(breaks, findLink)]
    .filter(([, same]) => same.length >= LEAST_SHARE * MOMENTS)
    // A link that breaks for a moment at the start, and again at the end, belongs to the end.
    .sort(([, a], [, b]) => breaks.indexOf(a[a.length >> 1] as Break) - breaks.indexOf(b[b.length >> 1] as Break))
    .map(([link, same]): BrokenLink => ({ link, ...findTypical(same), ms: Math.round(same.length * stepMs) }));
  if (isEndless) return links.slice(-1).map((link) => ({ ...link, isUnmended: true }));
  const [first] = links;
  const [longest] = links.toSorted((a, b) => b.ms - a.ms);
  return first && longest ? [...new Set([first, longest])] : [];
}

function findLink({ kind }: Break): Link {
  const [link] = Object.entries(LINKS).find(([, kinds]) => kinds.some((one) => one === kind)) ?? [];
  return link as Link;
}

/** The middle one of the most frequent kind. */
function findTypical(breaks: readonly Break[]): Break {
  const most = findMostFrequent(breaks, ({ kind }) => kind);
  return most[most.length >> 1] as Break;
}
