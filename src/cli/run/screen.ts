import { createLogUpdate } from 'log-update';
import type { HistoryEvent } from '../../history/events.js';
import {
  advance,
  briefReporter,
  initialLiveState,
  plainReporter,
  reduceLive,
  renderLive,
  type LivePlan,
} from '../../verdict/report/live.js';
import type { RunView } from '../../run/jobs/job.js';
import { fitMessage, measureStderr, terminalWidth } from '../messages.js';

export { terminalWidth };

const REDRAW_EVERY_MS = 200;

/** The view that is open on stderr. Its next redraw would erase a line that was written past it. */
let openView: Pick<RunView, 'line'> | null = null;

/** Prints a message on stderr, above the view of a run if one is open. */
export function printMessage(text: string): void {
  if (openView) openView.line(fitMessage(text));
  else process.stderr.write(`${fitMessage(text)}\n`);
}

/**
 * Prints lines, and on a terminal the view of the cluster below them. With `printEvents` false, events update the view
 * but only the loading of data and long waits print lines: for many runs in a row. Without `verbose`, only faults and milestones get a line.
 */
export function openScreen(plan: LivePlan, printEvents = true, verbose = false): RunView {
  const reporter = printEvents ? plainReporter({ verbose, width: measureStderr() }) : briefReporter(plan.scenario);
  const { stderr } = process;
  let state = initialLiveState(plan);
  let lastEvent = { t: 0, seenAt: performance.now() };
  const lines = pinBelowLines(stderr, () => {
    const t = lastEvent.t + performance.now() - lastEvent.seenAt;
    return `\n${renderLive(advance(state, t), terminalWidth(stderr), useColor(stderr))}`;
  });
  const event = (seen: HistoryEvent) => {
    if (stderr.isTTY) state = reduceLive(state, seen);
    if (seen.t > lastEvent.t) lastEvent = { t: seen.t, seenAt: performance.now() };
    const text = reporter(seen);
    if (text !== null) lines.line(text);
  };
  openView = lines;
  const close = (): void => {
    openView = null;
    lines.close();
  };
  return { line: printMessage, event, close };
}

/** Prints lines. On a terminal the text of `render` stands below them, and is redrawn five times a second. */
export function pinBelowLines(stream: NodeJS.WriteStream, render: () => string): Omit<RunView, 'event'> {
  if (!stream.isTTY) return { line: (text) => void stream.write(`${text}\n`), close: () => undefined };
  const update = createLogUpdate(stream);
  let height = 0;
  const draw = () => {
    const view = render();
    const rows = view.split('\n').length;
    // log-update 7 patches changed lines; if a line is inserted or removed in the middle, it leaves those below
    // unchanged.
    if (rows !== height) update.clear();
    height = rows;
    update(view);
  };
  const timer = setInterval(draw, REDRAW_EVERY_MS);
  return {
    line: (text) => {
      update.clear();
      stream.write(`${text}\n`);
      draw();
    },
    close: () => {
      clearInterval(timer);
      update.clear();
      update.done();
    },
  };
}

/**
 * Whether to use colour: on a terminal unless NO_COLOR (no-color.org) is set; anywhere if FORCE_COLOR is set and not 0.
 */
export function useColor(stream: { isTTY?: boolean }): boolean {
  if (process.env['NO_COLOR']) return false;
  const forced = process.env['FORCE_COLOR'];
  if (forced) return forced !== '0';
  // On a pipe or a file `isTTY` is undefined, contrary to Node's types.
  return stream.isTTY === true && process.env['TERM'] !== 'dumb';
}
