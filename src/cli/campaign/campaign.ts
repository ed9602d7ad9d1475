import { countBaselineRounds } from '../../commands/campaign/baseline.js';
import { carryOutCampaign } from '../../commands/campaign/carry-out.js';
import type { CampaignCommandOptions, CheckedCampaign } from '../../commands/campaign/check-campaign.js';
import { formatRoundOutages } from '../../commands/campaign/format-measures.js';
import { valuesOf } from '../../commands/campaign/measures.js';
import { renderCampaignSummary } from '../../commands/campaign/report/terminal.js';
import { resumeCommand } from '../../commands/campaign/resume.js';
import type { CampaignReporter } from '../../commands/campaign/run-campaign.js';
import { predictShortfall } from '../../commands/campaign/sample-size.js';
import { missingRounds } from '../../commands/campaign/schedule.js';
import { quantile } from '../../commands/campaign/stats/quantile.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import { duration, formatCount } from '../../verdict/report/format.js';
import { noPlan } from '../../verdict/report/live.js';
import { endWith } from '../ending.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import { Progress } from '../progress.js';
import { log, notifyOfChanges } from '../run/run-progress.js';
import { openScreen } from '../run/screen.js';
import type { CommandResult } from '../scenarios/list.js';
import { parseRequest } from '../../commands/request/request.js';

/**
 * Repeats a scenario and reports the distribution. All checks come before the first stack.
 * @throws UsageError for a bad scenario, matrix, baseline or directory; EnvironmentError if no round could start.
 */
export async function campaignCommand(
  name: string | undefined,
  options: CampaignCommandOptions,
): Promise<CommandResult> {
  const request = parseRequest(options);
  const { target, stack } = request;
  if (options.dryRun && target)
    return (await import('../run/dry-run.js')).dryRunCommand([name ?? ''], target, stack, options.json);
  let announced = '';
  const reporterFor = (checked: CheckedCampaign): CampaignReporter => {
    const { campaign, baseline } = checked;
    const reporter = reporterOf(checked, options);
    announced = predictShortfall(campaign, baseline ? countBaselineRounds(campaign, baseline.campaign) : []);
    if (announced !== '') log(announced);
    return reporter;
  };
  const context = { interruption: () => interruptible(log), log, reporterFor };
  const { result, failure, directory: path } = await carryOutCampaign(name, options, request, context);
  const directory = shownPath(path);
  return endWith(
    {
      exitCode: exitCodeOfVerdict(result),
      failure,
      resume: resumeCommand('campaign', directory, optionsToRepeat(target?.options, options)),
      document: result,
      summary: (screen) => renderCampaignSummary(result, { ...screen, directory, announced }),
    },
    options.json,
  );
}

/** A campaign stores neither its baselines nor the permission to harm a compose project. */
function optionsToRepeat(ofTarget: string | undefined, options: CampaignCommandOptions): string {
  const { baseline, maxRegression, saveBaseline } = options;
  const given = Object.entries({ baseline, 'max-regression': maxRegression, 'save-baseline': saveBaseline });
  const flags = given.map(
    ([flag, value]) => value && (value === true ? `--${flag}` : `--${flag} ${shellQuoted(value)}`),
  );
  return [ofTarget, ...flags].filter(Boolean).join(' ');
}

/** Reports progress on stderr: a line per round, and on a terminal the live view of the current one. */
function reporterOf({ campaign, cells }: CheckedCampaign, options: CampaignCommandOptions): CampaignReporter {
  const { scenario, title, runs } = campaign;
  const done = campaign.cells.reduce((sum, { rounds }) => sum + runs - missingRounds(rounds, runs).length, 0);
  const progress = new Progress(runs * cells.length, options, done);
  const each = formatCount(runs, 'round');
  const all = cells.length > 1 ? `${cells.length} combinations of settings, ${each} each` : each;
  notifyOfChanges(cells);
  log(`${scenario}: ${title}, ${all}${done > 0 ? `, ${done} of them made before` : ''}`);
  return {
    openView: ({ cell, plan }) =>
      openScreen(noPlan([scenario, cell.name, `round ${plan.round}/${runs}`].filter(Boolean).join(' ')), false),
    roundEnds: (cell, round) => {
      const own = campaign.cells.find(({ name }) => name === cell);
      const p50 = duration(own ? quantile(valuesOf(own, 'writeOutage'), 0.5) : null);
      const why = round.isMachineBusy ? 'busy machine, not counted' : 'not counted';
      const outcome = `${round.verdict}, writes down ${formatRoundOutages(round)}, ${round.leftOut === null ? `p50 ${p50}` : why}`;
      const cause = round.verdict === 'pass' ? null : round.cause;
      log(progress.add({ name: `${cell} round ${round.round}`.trim(), outcome, cause }, round));
    },
  };
}
