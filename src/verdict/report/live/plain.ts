import type { FaultStage, HistoryEvent, LogTag } from '../../../history/events.js';
import { describeEvent } from '../describe.js';
import { newsFilter } from '../shape/event-filter.js';
import { wrap } from '../terminal/text.js';

/** Log lines that matter for a failover; the others are only in the history. */
const SHOWN_TAGS: ReadonlySet<LogTag> = new Set([
  'promoted',
  'demoting',
  'lock-lost',
  'rewind-start',
  'rewind-done',
  'rewind-failed',
  'rewind-not-needed',
  'basebackup-start',
  'basebackup-done',
  'watchdog-reset',
  'watchdog-boot',
  'config-adjusted',
  'failsafe',
]);

/** An event that is printed at least this much after its time says so. */
const LATE_MS = 500;

interface PlainOptions {
  verbose?: boolean;
  width?: number;
}

/**
 * Returns the reporter of one run, which gives an event's progress line: `+12.3s  fault  kill leader …`, or null for
 * most events. Observers report with different delays, so a late event gets the time of the line before it.
 */
export function plainReporter({ verbose = false, width = Infinity }: PlainOptions = {}): (
  event: HistoryEvent,
) => string | null {
  const isNews = newsFilter('tag');
  let shownMs = 0;
  let startedMs: number | null = null;
  return (event) => {
    if (event.kind === 'phase' && event.phase !== 'bring-up') startedMs ??= event.t;
    const said = lineOf(event);
    if (said === null) return null;
    const isHidden = !verbose && !isMilestone(event, startedMs);
    // A proxy repeats the state of its servers, so that is remembered. A log line after a hidden one is still news.
    if ((isHidden && event.kind === 'log') || !isNews(event) || isHidden) return null;
    shownMs = Math.max(shownMs, event.t);
    const late = shownMs - event.t < LATE_MS ? '' : ` (${((shownMs - event.t) / 1000).toFixed(1)} s earlier)`;
    const head = `${`+${(shownMs / 1000).toFixed(1)}s`.padEnd(8)} ${said[0].padEnd(7)} `;
    return head + wrap(said[1] + late, width - head.length).join(`\n${' '.repeat(head.length)}`);
  };
}

const MILESTONE_TAGS: ReadonlySet<LogTag> = new Set([
  'promoted',
  'demoting',
  'rewind-done',
  'rewind-failed',
  'basebackup-done',
  'watchdog-reset',
]);

const MILESTONE_KINDS = ['fault', 'site', 'step', 'waiting', 'data-progress', 'background', 'leftovers', 'aborted'];

/** Whether an event is shown without `--verbose`. `startedMs` is the end of the bring-up, or null during it. */
function isMilestone(event: HistoryEvent, startedMs: number | null): boolean {
  const hasStarted = startedMs !== null && event.t >= startedMs;
  if (event.kind === 'log') return hasStarted && MILESTONE_TAGS.has(event.tag);
  if (event.kind === 'proxy-server') return hasStarted && event.backend === 'postgres_rw';
  if (event.kind === 'leader-key') return hasStarted;
  if (event.kind === 'waited') return !event.reached;
  return MILESTONE_KINDS.includes(event.kind);
}

/** Among many runs, only a wait that is longer than a usual failover gets a line. */
const LONG_WAIT_MS = 40_000;

/** Returns the reporter of one run among many, which tells only of the loading of data and of long waits. */
export function briefReporter(scenario: string): (event: HistoryEvent) => string | null {
  return (event) => {
    if (event.kind === 'data-progress') return `data: ${event.text}`;
    const isLongWait = event.kind === 'waiting' && event.t - event.fromMs >= LONG_WAIT_MS;
    return isLongWait ? `${scenario}: ${describeEvent(event)}` : null;
  };
}

function lineOf(event: HistoryEvent): [string, string] | null {
  switch (event.kind) {
    case 'run-start':
      return ['run', describeEvent(event)];
    case 'phase':
      return ['phase', event.phase];
    case 'fault':
      return faultLine(event);
    case 'site':
      return ['site', describeEvent(event)];
    case 'step':
      return ['step', describeEvent(event)];
    case 'leader-key':
      return ['leader', describeEvent(event)];
    case 'proxy-server':
      return ['proxy', describeEvent(event)];
    case 'container':
      return [event.src === 'node-state' ? 'node' : 'docker', describeEvent(event)];
    case 'log':
      return SHOWN_TAGS.has(event.tag) ? ['log', `${event.node}: ${describeEvent(event)}`] : null;
    case 'data-progress':
      return ['data', event.text];
    case 'background':
      return event.ended === undefined ? null : ['load', describeEvent(event)];
    case 'gap':
      return ['gap', describeEvent(event)];
    case 'waiting':
    case 'waited':
      return ['wait', describeEvent(event)];
    case 'amcheck':
    case 'archiver-read':
    case 'archive-restore':
    case 'final-read':
      return ['read', describeEvent(event)];
    case 'leftovers':
      return event.items.length > 0 ? ['left', describeEvent(event)] : null;
    case 'aborted':
      // The result quotes the problems of a cluster that did not form.
      return ['aborted', event.noCluster ? 'there is no working cluster' : describeEvent(event)];
    default:
      return null;
  }
}

function faultLine(event: FaultStage): [string, string] | null {
  if (event.stage === 'journaled' || event.stage === 'injecting' || event.beside !== undefined) return null;
  const word = event.stage === 'healing' || event.stage === 'healed' ? 'heal' : 'fault';
  return [word, describeEvent(event)];
}
