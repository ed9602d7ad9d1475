import { readFile } from 'node:fs/promises';
import { recordCampaign, type CampaignOptions, type CampaignOutcome } from '../run-campaign.js';
import { recordResults } from './record-results.js';
import type { Collect } from './spread.js';

/** Has the missing rounds of a campaign run by workers, and puts their results into its directory. */
export async function spreadCampaign(options: CampaignOptions, collect: Collect): Promise<CampaignOutcome> {
  const { campaign, store, argument, reporter } = options;
  const results = recordResults(campaign, store, reporter.roundEnds);
  const scenario = await readFile(store.file('scenario.yaml'), 'utf8');
  return recordCampaign(options, () => collect([{ campaign, scenario, argument, isResumable: true, ...results }]));
}
