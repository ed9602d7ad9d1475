import { readFile } from 'node:fs/promises';
import { recordCampaign, type CampaignOptions, type CampaignOutcome } from '../campaign/run-campaign.js';
import { recordResults } from '../campaign/queue/record-results.js';
import { imageNeeds } from '../topology/resolve-stack.js';
import { campaignReporter } from './campaign-reporter.js';
import type { PreparedCampaign } from './campaign-prepare.js';
import { interruptible } from './interrupt.js';
import type { SpreadOptions } from './spread-options.js';
import { withWorkers } from './spread.js';

/** Has the rounds of a campaign run by workers, and puts their results into its directory. @throws as withWorkers */
export async function spreadCampaign(
  { campaign, store, cells, topology }: PreparedCampaign,
  options: SpreadOptions,
  compare: CampaignOptions['compare'],
  notify: (text: string) => void,
): Promise<CampaignOutcome> {
  const signal = interruptible(notify);
  const reporter = campaignReporter(campaign);
  const results = recordResults(campaign, store, (cell, round) => reporter.roundEnds(campaign, cell, round));
  const needs = imageNeeds(cells.map(({ settings }) => ({ topology, settings })));
  try {
    return await withWorkers(options, { needs, signal, log: reporter.line }, async (collect) => {
      const scenario = await readFile(store.file('scenario.yaml'), 'utf8');
      const argument = await store.scenarioArgument(campaign);
      const spread = { campaign, scenario, argument, isResumable: true, ...results };
      return recordCampaign({ campaign, store, signal, compare }, () => collect([spread]));
    });
  } finally {
    reporter.close();
  }
}
