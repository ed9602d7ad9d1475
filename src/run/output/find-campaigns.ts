import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { z } from 'zod';
import type { FoundCampaign } from '../../verdict/report/run-index/run-index.js';

/** What the index shows of a campaign.json. Every release has written these fields. */
const summarySchema = z.object({
  scenario: z.string(),
  startedAt: z.string(),
  verdict: z.enum(['pass', 'fail', 'inconclusive', 'error']),
  headline: z.string(),
});

/** The newest campaign of each scenario in a folder: `FOLDER/<scenario>/campaigns/<time>/`. */
export async function findCampaigns(folder: string): Promise<FoundCampaign[]> {
  const found: FoundCampaign[] = [];
  for (const parent of [folder, ...(await listFolders(folder))]) {
    const newest = (await listFolders(join(parent, 'campaigns'))).findLast(
      (directory) => basename(directory) !== 'latest' && existsSync(join(directory, 'campaign.json')),
    );
    if (newest !== undefined) found.push({ path: newest, campaign: await readSummary(newest, basename(parent)) });
  }
  return found;
}

async function readSummary(directory: string, scenario: string): Promise<FoundCampaign['campaign']> {
  try {
    return summarySchema.parse(JSON.parse(await readFile(join(directory, 'campaign.json'), 'utf8')));
  } catch {
    return { scenario, startedAt: '', verdict: 'error', headline: 'Its campaign.json cannot be read.' };
  }
}

async function listFolders(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  return entries.flatMap((entry) => (entry.isDirectory() ? join(folder, entry.name) : [])).sort();
}

/** Whether a folder is the directory of a campaign, or of the common page of several. */
export function holdsCampaign(directory: string): boolean {
  return existsSync(join(directory, 'campaign.json')) || existsSync(join(directory, 'campaigns.json'));
}
