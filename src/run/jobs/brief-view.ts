import { briefReporter } from '../../verdict/report/live/plain.js';
import type { Job, RunView } from './job.js';

/** The view of a run without a screen of its own. `announce` gets its long waits, and `line` its warnings. */
export function openBriefView({ scenario }: Job, announce: RunView['line'], line: RunView['line']): RunView {
  const report = briefReporter(scenario.name);
  const event: RunView['event'] = (seen) => {
    const text = report(seen);
    if (text !== null) announce(text);
  };
  return { event, line, close: () => undefined };
}
