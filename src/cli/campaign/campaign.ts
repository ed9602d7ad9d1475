import { countBaselineRounds } from '../../commands/campaign/baseline.js';
import { carryOutCampaign } from '../../commands/campaign/carry-out.js';
import type { CampaignCommandOptions, CheckedCampaign } from '../../commands/campaign/check-campaign.js';
import { renderCampaignJUnit } from '../../commands/campaign/report/junit.js';
import { renderCampaignSummary } from '../../commands/campaign/report/terminal.js';
import { resumeCommand } from '../../commands/campaign/resume.js';
import type { CampaignReporter } from '../../commands/campaign/run-campaign.js';
import { predictShortfall } from '../../commands/campaign/sample-size.js';
import { shownPath } from '../../core/shown-path.js';
import { writeWhole } from '../../core/output.js';
import { writeOverview } from '../../run/jobs/overview.js';
import { endWith } from '../ending.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import { log } from '../run/run-progress.js';
import type { CommandResult } from '../scenarios/list.js';
import { parseRequest } from '../../commands/request/request.js';
import { isSeriesDirectory } from '../../commands/campaign/series.js';
import { announceLength, listOptionsToRepeat, makeReporter } from './progress.js';
import { seriesCommand } from './series.js';
import { lacksCluster } from '../../commands/campaign/round.js';

/**
 * Repeats a scenario and reports the distribution. All checks come before the first stack.
 * @throws UsageError for a bad scenario, matrix, baseline or directory; EnvironmentError if no round could start.
 */
export async function campaignCommand(
  scenarios: string | readonly string[] | undefined,
  options: CampaignCommandOptions,
): Promise<CommandResult> {
  const names = [scenarios ?? []].flat();
  const [name] = names;
  const request = await parseRequest(options);
  const { target, stack } = request;
  // Written now, so that an unwritable file is noticed at once, and an old result does not stay.
  await writeOverview([], { junit: options.junit });
  if (names.length > 1 || (options.resume !== undefined && isSeriesDirectory(options.resume)))
    return seriesCommand(names, options, request);
  if (options.dryRun && target)
    return (await import('../run/dry-run.js')).dryRunCommand([name ?? ''], target, stack, options.json);
  const reporterFor = async (checked: CheckedCampaign): Promise<CampaignReporter> => {
    const { campaign, baseline } = checked;
    const reporter = await makeReporter(options, checked);
    announceLength([checked], options);
    const shortfall = predictShortfall(campaign, baseline ? countBaselineRounds(campaign, baseline.campaign) : []);
    if (shortfall !== '') log(shortfall);
    return reporter;
  };
  const context = { interruption: () => interruptible(log), log, reporterFor };
  const { result, failure, directory: path } = await carryOutCampaign(name, options, request, context);
  if (options.junit !== undefined) await writeWhole(options.junit, renderCampaignJUnit([result]));
  const directory = shownPath(path);
  return endWith(
    {
      exitCode: exitCodeOfVerdict(result),
      failure,
      resume: lacksCluster(result)
        ? undefined
        : resumeCommand('campaign', directory, listOptionsToRepeat(target?.options, options)),
      document: result,
      summary: (screen) => renderCampaignSummary(result, { ...screen, directory }),
    },
    options.json,
  );
}
