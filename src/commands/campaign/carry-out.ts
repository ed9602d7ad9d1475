import type { JobContext } from '../../run/jobs/job.js';
import { withLocalExecutor } from '../../run/jobs/local.js';
import { runImageNeeds } from '../../run/stack/image-needs.js';
import type { Request } from '../request/request.js';
import { analyse } from './analyse.js';
import { compareWithBaseline } from './baseline.js';
import { checkCampaign, type CampaignCommandOptions, type CheckedCampaign } from './check-campaign.js';
import { adviseRounds } from './needed-rounds.js';
import { spreadCampaign } from './queue/spread-campaign.js';
import { isSpread } from './queue/spread-options.js';
import { withWorkers } from './queue/spread.js';
import {
  recordCampaign,
  runCampaign,
  type CampaignOptions,
  type CampaignOutcome,
  type CampaignReporter,
} from './run-campaign.js';
import { saveBaseline } from './save-baseline.js';
import { applyRetraction } from './retraction.js';

interface CampaignUser extends Pick<JobContext, 'log'> {
  /** Called once the campaign is checked. Returns the signal that stops it. */
  interruption: () => AbortSignal;
  reporterFor: (checked: CheckedCampaign) => CampaignReporter | Promise<CampaignReporter>;
}

/**
 * Checks a campaign, has its missing rounds run where the options say, and stores it.
 * @throws as checkCampaign; EnvironmentError if no round could start.
 */
export async function carryOutCampaign(
  name: string | undefined,
  options: CampaignCommandOptions,
  request: Request,
  { interruption, log, reporterFor }: CampaignUser,
): Promise<CampaignOutcome & { directory: string }> {
  const checked = await checkCampaign(name, options, request);
  const { target, execution } = request;
  const signal = interruption();
  const carryOut = async (known: CheckedCampaign, run: (options: CampaignOptions) => Promise<CampaignOutcome>) => {
    const { campaign, baseline, saveTo, maxRegression } = known;
    const advice = baseline && adviseRounds(campaign, baseline.campaign, maxRegression);
    if (advice?.isEnough === false) log(advice.text);
    // The directory is created last, so that a refused campaign leaves none.
    const store = await known.openStore();
    const argument = await store.scenarioArgument(campaign);
    const compare = () => baseline && compareWithBaseline(campaign, baseline.campaign, baseline.file, maxRegression);
    const outcome = await run({ ...known, store, argument, compare, signal, reporter: await reporterFor(known) });
    // Its earlier rounds may be those of another release.
    if (options.resume !== undefined) outcome.result = applyRetraction(outcome.result);
    if (outcome.result.retraction !== undefined) await store.write(outcome.result);
    const saved = saveTo === null ? null : await saveBaseline(saveTo, outcome.result, maxRegression);
    if (saved?.isSaved) log(saved.message);
    else if (saved && !outcome.failure) {
      outcome.result = analyse(campaign, outcome.result.comparison, { baselineNotSaved: saved.message });
      await store.write(outcome.result);
    }
    return { ...outcome, directory: store.path };
  };
  if (checked.isComplete) return carryOut(checked, recordCampaign);
  const context = { needs: runImageNeeds(checked.cells), signal, log };
  if (isSpread(execution))
    return withWorkers(execution, context, (collect) => carryOut(checked, (all) => spreadCampaign(all, collect)));
  return withLocalExecutor({ target, execution: { ...execution, reuseStacks: true } }, context, async (executor) => {
    const { userStack } = executor;
    const known = userStack ? await checkCampaign(name, { ...options, userStack }, request) : checked;
    return carryOut(known, (all) => runCampaign(all, executor));
  });
}
