import type { HistoryEvent } from '../../history/events.js';
import type { RunResult } from '../explain/run-result.js';
import { tabulateClients } from './clients.js';
import { joinGroups, toLines, type Screen } from './document/terminal.js';
import type { ResultContext } from './result/context.js';
import { command, copyable } from './result/lines.js';
import { formatResult } from './result/result.js';
import { routesSection } from './routes.js';
import { describeRun, wasMeasured } from './run-document.js';
import { shellQuoted } from '../../core/shell.js';

export interface SummaryOptions extends Omit<ResultContext, 'report'> {
  /** Width of the terminal; only a path or a line to copy is wider. */
  width: number;
  color: boolean;
  /** The run directory as the reader would type it. */
  runDir: string;
  /** The run directory has no report.html. */
  lacksReport?: boolean;
  reproduce: string;
  /** A better next command than repeating the run. */
  next?: string | null;
}

/** The result, below the tables of drivers and routes if the run compares any. It ends with the report's path. */
export function renderBriefSummary(
  result: RunResult,
  events: readonly HistoryEvent[],
  options: SummaryOptions,
): string {
  const screen = fitScreen(options);
  const isMeasured = wasMeasured(result, events);
  const hasDrivers = result.clients?.some(({ service }) => !service) === true;
  const tables = isMeasured
    ? [routesSection(result), hasDrivers && { title: 'Clients', blocks: tabulateClients(result) }]
    : [];
  const answer = formatResult(result, { ...options, report: locateReport(options) }, screen, isMeasured);
  return joinGroups([...tables.map((table) => toLines(table, screen)), [answer.trimEnd()]]);
}

/** The whole report on a terminal: the result first, then the evidence, then the next command. */
export function renderSummary(result: RunResult, events: readonly HistoryEvent[], options: SummaryOptions): string {
  const screen = fitScreen(options);
  const { reproduce, next } = options;
  // The same command would be skipped again.
  const isRepeatable = result.verdict !== 'skipped';
  const rows = [
    ['Report', copyable(locateReport(options))],
    ['Again', isRepeatable && command(reproduce)],
    ['Next', typeof next === 'string' && command(next)],
  ] as const;
  return joinGroups([
    [formatResult(result, { ...options, isWhole: true }, screen, wasMeasured(result, events)).trimEnd()],
    ...describeRun(result, events).blocks.map((block) => toLines(block, screen)),
    toLines({ rows }, screen),
  ]);
}

function fitScreen({ width, color }: SummaryOptions): Screen {
  return { width: Math.max(20, width), color };
}

function locateReport({ runDir, lacksReport }: SummaryOptions): string {
  if (lacksReport) return `None yet. To write it: patroni-chaos report ${shellQuoted(runDir)}`;
  return `${runDir.replace(/\/+$/, '')}/report.html`;
}
