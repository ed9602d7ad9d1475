import { join } from 'node:path';
import { renderJson } from '../../verdict/report/json.js';
import { renderBriefSummary, renderSummary } from '../../verdict/report/summary.js';
import { rejudge, rewriteReports } from '../../run/output/rejudge.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import type { CommandResult } from '../scenarios/list.js';
import { summaryOptions } from './summary-options.js';

/** Judges a stored history again and prints the result; writes nothing. @throws UsageError RUN_DIRECTORY_INVALID. */
export async function replayCommand(directory: string, { json = false, verbose = false } = {}): Promise<CommandResult> {
  const { result, events } = await rejudge(directory);
  const exitCode = exitCodeOfVerdict(result);
  if (json) return { exitCode, stdout: renderJson(result) };
  const render = verbose ? renderSummary : renderBriefSummary;
  return { exitCode, stdout: render(result, events, await summaryOptions(result, directory)) };
}

/** Judges a stored history again and rewrites run.json and all reports. @throws UsageError RUN_DIRECTORY_INVALID. */
export async function rejudgeCommand(directory: string): Promise<CommandResult> {
  const { result } = await rewriteReports(directory);
  return { exitCode: exitCodeOfVerdict(result), stdout: `${join(directory, 'report.html')}\n` };
}
