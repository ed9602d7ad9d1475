import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { messageOf } from '../../core/errors.js';
import type { UnreadableRun } from '../../verdict/report/run-index/run-index.js';
import type { FoundCampaign } from '../../verdict/report/trend/series.js';
import { summarizeCampaign } from './summarize-campaign.js';

/** Depth of `DIR/<scenario>/campaigns/<time>/`. */
const LEVELS = 3;

/** Every campaign in a folder, which may be a campaign's own. */
export async function findCampaigns(folder: string): Promise<(FoundCampaign | UnreadableRun)[]> {
  const directories = await listDirectoriesWith('campaign.json', folder);
  const found: (FoundCampaign | UnreadableRun)[] = [];
  for (const [index, path] of directories.entries()) {
    try {
      found.push({ path, hasReport: existsSync(join(path, 'report.html')), campaign: await summarizeCampaign(path) });
    } catch (error) {
      const next = directories[index + 1];
      const isSuperseded =
        next !== undefined && basename(dirname(path)) === 'campaigns' && dirname(next) === dirname(path);
      found.push({ path, why: `campaign.json cannot be read: ${describeError(error)}`, isSuperseded });
    }
  }
  return found;
}

export function describeError(error: unknown): string {
  const [issue] = error instanceof z.ZodError ? error.issues : [];
  return issue ? `${issue.path.join('.')}: ${issue.message}` : messageOf(error);
}

/** In order of their names, which begin with the time. Links are skipped, and so is `latest` where it is a copy. */
export async function listDirectoriesWith(file: string, folder: string, levels = LEVELS): Promise<string[]> {
  if (existsSync(join(folder, file))) return [folder];
  if (levels === 0) return [];
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  const names = entries.flatMap((entry) => (entry.isDirectory() && entry.name !== 'latest' ? entry.name : []));
  const below = names.sort().map((name) => listDirectoriesWith(file, join(folder, name), levels - 1));
  return (await Promise.all(below)).flat();
}

/** Whether a folder is the directory of a campaign, or of the common page of several. */
export function holdsCampaign(directory: string): boolean {
  return existsSync(join(directory, 'campaign.json')) || existsSync(join(directory, 'campaigns.json'));
}
