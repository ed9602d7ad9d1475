import { analyse } from '../../commands/campaign/analyse.js';
import { carryOutCampaign } from '../../commands/campaign/carry-out.js';
import type { CampaignCommandOptions } from '../../commands/campaign/check-campaign.js';
import { renderCampaignJUnit } from '../../commands/campaign/report/junit.js';
import { renderSeriesSummary } from '../../commands/campaign/report/terminal.js';
import { resumeCommand } from '../../commands/campaign/resume.js';
import { describeEnding } from '../../commands/campaign/run-campaign.js';
import { beginSeries, resumeSeries, writeSeries } from '../../commands/campaign/series.js';
import type { Request } from '../../commands/request/request.js';
import { asChaosError, type ChaosError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import { writeWhole } from '../../core/output.js';
import { endWith } from '../ending.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import { log } from '../run/run-progress.js';
import type { CommandResult } from '../scenarios/list.js';
import { announceLength, listOptionsToRepeat, makeReporter } from './progress.js';
import { lacksCluster } from '../../commands/campaign/round.js';

/** Runs a campaign for each of several scenarios, or those of a directory, and reports them on one page. */
export async function seriesCommand(
  names: readonly string[],
  options: CampaignCommandOptions,
  request: Request,
): Promise<CommandResult> {
  const series = await (options.resume === undefined
    ? beginSeries(names, options, request)
    : resumeSeries(options.resume, options, request, names));
  announceLength(
    series.members.map(({ checked }) => checked),
    options,
  );
  const signal = interruptible(log);
  const user = { interruption: () => signal, log, reporterFor: makeReporter.bind(null, options) };
  let failure: ChaosError | null = null;
  for (const member of series.members) {
    try {
      const outcome = await carryOutCampaign(undefined, { ...options, resume: member.directory }, request, user);
      member.result = outcome.result;
      failure = outcome.failure;
    } catch (error) {
      failure = asChaosError(error);
      member.result = analyse({ ...member.checked.campaign, state: 'interrupted' }, null, describeEnding(failure));
    }
    if (failure) break;
    await writeSeries(series);
  }
  const result = await writeSeries(series);
  if (options.junit !== undefined) await writeWhole(options.junit, renderCampaignJUnit(result.campaigns));
  const directory = shownPath(series.path);
  return endWith(
    {
      exitCode: exitCodeOfVerdict(result),
      failure,
      resume: result.campaigns.some(lacksCluster)
        ? undefined
        : resumeCommand('campaign', directory, listOptionsToRepeat(undefined, options)),
      document: result,
      summary: (screen) => renderSeriesSummary(result, { ...screen, directory }),
    },
    options.json,
  );
}
