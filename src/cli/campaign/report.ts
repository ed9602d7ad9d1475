import { renderCampaignSummary, renderSeriesSummary } from '../../commands/campaign/report/terminal.js';
import { isSeriesDirectory, rewriteSeries } from '../../commands/campaign/series.js';
import { CampaignStore } from '../../commands/campaign/store.js';
import { readStoredResult } from '../../commands/campaign/stored-result.js';
import { shownPath } from '../../core/shown-path.js';
import { endWith, type SummaryScreen } from '../ending.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import type { CommandResult } from '../scenarios/list.js';

/** Shows a stored campaign, or a series of them, and rewrites its reports. @throws as readStoredResult */
export async function reportCampaignCommand(path: string): Promise<CommandResult> {
  const directory = shownPath(path);
  const result = isSeriesDirectory(path) ? await rewriteSeries(path) : await readStoredResult(path);
  if (result.kind === 'campaign') await new CampaignStore(path).writeReports(result);
  const summary = (screen: SummaryScreen): string =>
    result.kind === 'campaign'
      ? renderCampaignSummary(result, { ...screen, directory })
      : renderSeriesSummary(result, { ...screen, directory });
  return endWith({ exitCode: exitCodeOfVerdict(result), document: result, summary }, false);
}
