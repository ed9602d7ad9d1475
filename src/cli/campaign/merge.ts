import { analyse } from '../../commands/campaign/analyse.js';
import { mergeCampaigns } from '../../commands/campaign/merge.js';
import { renderCampaignSummary } from '../../commands/campaign/report/terminal.js';
import { shownPath } from '../../core/shown-path.js';
import { plural } from '../../core/units.js';
import { endWith, type SummaryScreen } from '../ending.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import type { CommandResult } from '../scenarios/list.js';
import { applyRetraction } from '../../commands/campaign/retraction.js';

/** Joins the campaigns of several machines into one. @throws as mergeCampaigns */
export async function mergeCommand(directories: readonly string[], { out }: { out: string }): Promise<CommandResult> {
  const { campaign, store, doubled } = await mergeCampaigns(directories, out);
  const result = applyRetraction(analyse(campaign));
  await store.write(result);
  if (doubled > 0) process.stderr.write(`${plural(doubled, 'round')} left out: their seeds were there already\n`);
  const summary = (screen: SummaryScreen) =>
    renderCampaignSummary(result, { ...screen, directory: shownPath(store.path) });
  return endWith({ exitCode: exitCodeOfVerdict(result), document: result, summary }, false);
}
