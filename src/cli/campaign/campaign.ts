import { ChaosError, ExitCode } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import { carryOutCampaign } from '../../campaign/carry-out.js';
import { renderCampaignSummary } from '../../campaign/report/terminal.js';
import type { CampaignOutcome } from '../../campaign/run-campaign.js';
import type { CampaignResult } from '../../campaign/campaign.js';
import type { CampaignCommandOptions } from '../../campaign/check-campaign.js';
import { campaignReporter } from './campaign-reporter.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { log } from '../run/run-progress.js';
import { terminalWidth, useColor } from '../run/screen.js';

/**
 * Repeats a scenario and reports the distribution. All checks come before the first stack.
 * @throws UsageError for a bad scenario, matrix, baseline or directory; EnvironmentError if no round could start.
 */
export async function campaignCommand(
  name: string | undefined,
  options: CampaignCommandOptions,
): Promise<CommandResult> {
  const context = { interruption: () => interruptible(log), log, reporterFor: campaignReporter };
  const outcome = await carryOutCampaign(name, options, context);
  const exitCode = exitCodeOfCampaign(outcome);
  if (outcome.failure && exitCode === ExitCode.environment) log(`error: ${outcome.failure.message}`);
  return { exitCode, stdout: options.json ? jsonOf(outcome.result) : summaryOf(shownPath(outcome.directory), outcome) };
}

/** The error that ended the campaign early decides; otherwise its verdict, ranked as for several runs. */
export function exitCodeOfCampaign({
  result,
  failure,
}: {
  result: Pick<CampaignResult, 'verdict'>;
  failure: ChaosError | null;
}): ExitCode {
  return failure ? failure.exitCode : exitCodeOfVerdict(result);
}

function jsonOf(result: CampaignResult): string {
  return `${JSON.stringify(result, null, 2)}\n`;
}

function summaryOf(directory: string, { result, failure }: CampaignOutcome): string {
  const width = terminalWidth(process.stdout);
  const summary = renderCampaignSummary(result, { width, color: useColor(process.stdout), directory });
  return `\n${summary}${failure?.hint === undefined ? '' : `\n${failure.hint}\n`}`;
}
