import { parse } from 'yaml';
import type { HistoryEvent } from '../../history/events.js';
import { listFormerLogs, upgradeNamesInEvents } from '../../history/upgrade-names.js';
import { findFormerNames } from '../../scenario/file/upgrade.js';
import type { RunResult } from '../../verdict/explain/run-result.js';

/** Gives a stored history the names that its scenario, whose text is `source`, has once it is loaded. */
export function upgradeRun(
  source: string,
  stored: HistoryEvent[],
): { events: HistoryEvent[]; ofResult: Pick<RunResult, 'logFiles'> } {
  const names = findFormerNames(parse(source));
  return { events: upgradeNamesInEvents(stored, names), ofResult: names ? { logFiles: listFormerLogs(names) } : {} };
}
