import type { HistoryEvent } from '../../history/events.js';
import type { JobOutcome } from '../../run/jobs/job.js';
import { renderBriefSummary, renderSummary, type SummaryOptions } from '../../verdict/report/summary.js';

/** A run that has ended. */
export interface Done extends JobOutcome {
  /** What its result is drawn from. Absent for a pass on another machine. */
  shown?: { events: readonly HistoryEvent[]; options: SummaryOptions } | undefined;
  /** How to reach or start its cluster. */
  access: string;
}

/** The result of one run; undefined where it has only a line. `isShared` finds the remarks that are printed apart. */
export function formatRun(
  { result, shown, access }: Done,
  verbose: boolean | undefined,
  isShared: NonNullable<SummaryOptions['isShared']> = () => false,
): string | undefined {
  const render = verbose ? renderSummary : renderBriefSummary;
  return shown && render(result, shown.events, { ...shown.options, isShared }) + access;
}
