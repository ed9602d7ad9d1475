import type { HistoryEvent } from '../../history/events.js';
import type { RunResult } from '../explain/run-result.js';
import { describeEvent } from './describe.js';
import { numbers, onPage, type Section, type Table, type Text } from './document/model.js';
import { findClock, formatMoment, type PageClock } from './clock.js';
import { markup, type Markup } from './html/escape.js';
import { shownFailovers } from './shape/failovers.js';
import { milestonesSeen } from './shape/milestones-and-phases.js';
import type { Check } from '../checks/result.js';

/** The events that the page shows with their line of the history, by id. */
export type Shown = ReadonlyMap<number, HistoryEvent>;

/** Maximum number of events shown per check: each takes 0.9 kB with its line of the history. run.json has all. */
const EVIDENCE_PER_CHECK = 10;
/** Maximum number of events shown per count, for the same reason. */
const EVIDENCE_PER_COUNT = 100;
/** Maximum length of a shown line: a final read's list of rows would fill the page. */
const MOST_RAW = 1000;
const MOST_LINKS = 4;

const EVENT_COLUMNS = [...numbers('event', 'at'), { title: 'source', whole: true }, 'what'];

/** The events of the history on which checks, milestones, counts and rejoin are based. */
export function collectEvidence(result: RunResult, events: readonly HistoryEvent[]): Shown {
  const wanted = new Set([
    ...result.checks.flatMap((check) => check.evidence.slice(0, EVIDENCE_PER_CHECK)),
    ...shownFailovers(result).flatMap(({ timings }) => milestonesSeen(timings).map(({ event }) => event)),
    ...result.rejoin.evidence.slice(0, EVIDENCE_PER_CHECK),
    ...Object.values<number[]>({ ...result.evidence }).flatMap((ids) => ids.slice(0, EVIDENCE_PER_COUNT)),
  ]);
  return new Map(events.filter(({ id }) => wanted.has(id)).map((event) => [event.id, event]));
}

/** Links such as `#123`; plain text for an event that is not shown. `total` is needed if `ids` are the first of many. */
export function linkEvents(ids: readonly number[], shown: Shown, total?: number): Text {
  const linked = ids.slice(0, MOST_LINKS);
  const links = linked.map((id) => [{ text: `#${id}`, anchor: shown.has(id) ? `e${id}` : undefined }, ' ']);
  const rest = Math.max(total ?? 0, ids.length) - linked.length;
  return ids.length === 0 || rest === 0 ? links : [links, `and ${total === undefined ? '' : `${rest} `}more`];
}

/** Those of the events that are shown, each linked to its line of the history. */
export function eventTable(ids: readonly number[], shown: Shown, clock: PageClock): Table {
  const cells = ids
    .flatMap((id) => shown.get(id) ?? [])
    .map((event) => [
      { text: linkEvents([event.id], shown) },
      formatMoment(event.t, clock),
      event.src,
      describeEvent(event),
    ]);
  return { columns: EVENT_COLUMNS, cells };
}

export function formatCheckAnchor({ name }: Check): string {
  return `check-${name.replace(/[^a-z0-9-]/gi, '-')}`;
}

/** The events behind each check that did not pass. The page also has all shown events, in order of time. */
export function evidenceSection(result: RunResult, shown: Shown): Section {
  const clock = findClock(result);
  const open = result.checks
    .filter(({ verdict }) => verdict !== 'pass')
    .map((check) => ({
      id: formatCheckAnchor(check),
      title: check.name,
      blocks: eventTable(check.evidence, shown, clock),
    }));
  const cells = [...shown.values()]
    .sort((a, b) => a.t - b.t || a.id - b.id)
    .map((event) => [`#${event.id}`, formatMoment(event.t, clock), event.src, drawRawLine(event)]);
  const all = { title: 'All events that this page cites', blocks: onPage({ columns: EVENT_COLUMNS, cells }) };
  return { id: 'evidence', title: 'Evidence', foldedIn: ['markdown', 'terminal'], blocks: [open, all] };
}

function drawRawLine(event: HistoryEvent): Markup {
  const line = JSON.stringify(event);
  const raw = line.length > MOST_RAW ? `${line.slice(0, MOST_RAW)}…` : line;
  return markup`<details class="raw" id="e${event.id}"><summary>${describeEvent(event)}</summary><code>${raw}</code></details>`;
}
