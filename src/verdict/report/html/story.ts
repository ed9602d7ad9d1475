import type { HistoryEvent } from '../../../history/events.js';
import type { RunResult } from '../../explain/run-result.js';
import { describeEvent } from '../describe.js';
import { byTime, newsFilter } from '../shape/event-filter.js';
import { shownFailovers } from '../shape/failovers.js';
import { milestonesSeen } from '../shape/milestones-and-phases.js';
import { plural } from '../../../core/units.js';
import { MILESTONE_LABELS } from '../format.js';
import { findClock, formatMoment, type PageClock } from '../clock.js';
import { markup, NOTHING, type Markup } from './escape.js';
import { locateLog } from '../log-file.js';

/** Maximum number of lines around the milestones; the rest is in history.ndjson. */
const MOST_LINES = 160;
/** A line this close to a milestone belongs to it. */
const AROUND_MS = 2000;
/** Maximum number of lines in a folded part. */
const MOST_FOLDED = 60;

interface Line {
  atMs: number;
  source: Markup | string;
  text: Markup | string;
  /** `proof`: the line from which a milestone was read. */
  kind: 'milestone' | 'proof' | 'line';
}

/**
 * The course of the run, line by line: logs, leader key, proxy, containers and faults in order of time, with each
 * milestone above its line. Lines long before the first milestone or after the last one are folded.
 */
export function story(result: RunResult, events: readonly HistoryEvent[], beside: readonly string[]): Markup {
  const milestones = shownFailovers(result).flatMap(({ timings }) => milestonesSeen(timings));
  const proofs = new Set(milestones.map(({ event }) => event));
  const isNews = newsFilter('text');
  const shown = byTime(events.filter((event) => proofs.has(event.id) || isShown(event))).filter(
    (event) => isNews(event) || proofs.has(event.id),
  );
  const firstMs = Math.min(...milestones.map(({ atMs }) => atMs)) - AROUND_MS;
  const lastMs = Math.max(...milestones.map(({ atMs }) => atMs)) + AROUND_MS;
  const lines = shown.map((event) => lineOf(event, proofs.has(event.id), result, beside));
  const marks = milestones.map(({ name, atMs, source }): Line => ({
    atMs,
    source,
    text: `${name} ${MILESTONE_LABELS[name]}`,
    kind: 'milestone',
  }));
  const clock = findClock(result);
  if (marks.length === 0) return parts([[], lines, []], clock);
  const within = lines.filter(({ atMs }) => atMs >= firstMs && atMs <= lastMs);
  const isNear = ({ atMs, kind }: Line) =>
    kind === 'proof' || marks.some((mark) => Math.abs(mark.atMs - atMs) <= AROUND_MS);
  const near = within.length > MOST_LINES ? within.filter(isNear) : within;
  return parts(
    [
      lines.filter(({ atMs }) => atMs < firstMs),
      [...marks, ...near].sort((a, b) => a.atMs - b.atMs),
      lines.filter(({ atMs }) => atMs > lastMs),
    ],
    clock,
    within.length - near.length,
  );
}

function parts([before, core, after]: [Line[], Line[], Line[]], clock: PageClock, left = 0): Markup {
  if (before.length + core.length + after.length === 0) return markup`<p class="empty">Nothing was seen.</p>`;
  const kept = core.filter(({ kind }, index) => kind !== 'line' || index < MOST_LINES);
  const more = left + core.length - kept.length;
  return markup`${folded('before', before, clock)}${logTable(kept, clock)}
${
  more > 0
    ? markup`<p class="soft">${plural(more, 'more line')} between them in
history.ndjson.</p>`
    : NOTHING
}${folded('after', after, clock)}`;
}

function folded(when: 'before' | 'after', lines: readonly Line[], clock: PageClock): Markup {
  if (lines.length === 0) return NOTHING;
  const kept = when === 'before' ? lines.slice(-MOST_FOLDED) : lines.slice(0, MOST_FOLDED);
  const said = when === 'before' ? 'before the first milestone' : 'after the last milestone';
  const all = kept.length < lines.length ? `, the nearest ${kept.length} of them` : '';
  return markup`<details><summary>${plural(lines.length, 'line')}
${said}${all}</summary>${logTable(kept, clock)}</details>
`;
}

function logTable(lines: readonly Line[], clock: PageClock): Markup {
  return markup`<table class="log"><tbody>
${lines.map(
  ({
    atMs,
    source,
    text,
    kind,
  }) => markup`<tr class="${kind}"><td>${formatMoment(atMs, clock)}</td><td>${source}</td><td>${text}</td></tr>
`,
)}</tbody></table>`;
}

function lineOf(event: HistoryEvent, isProof: boolean, result: RunResult, beside: readonly string[]): Line {
  const log = event.kind === 'log' || event.kind === 'log-error' ? locateLog(result, event.node) : '';
  const source = beside.includes(log) ? markup`<a href="${log}">${event.src}</a>` : event.src;
  const text = isProof
    ? markup`${describeEvent(event)} <a href="#e${event.id}">#${event.id}</a>`
    : describeEvent(event);
  return { atMs: event.t, source, text, kind: isProof ? 'proof' : 'line' };
}

function isShown(event: HistoryEvent): boolean {
  switch (event.kind) {
    case 'log':
    case 'site':
    case 'leader-key':
    case 'proxy-server':
    case 'container':
    case 'gap':
    case 'step':
    case 'waited':
    case 'phase':
    case 'test-failed':
    case 'aborted':
      return true;
    case 'fault':
      return event.stage !== 'journaled';
    default:
      return false;
  }
}
