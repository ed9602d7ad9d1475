import { existsSync, realpathSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { z } from 'zod';
import { wallNow } from '../../core/clock.js';
import { messageOf, UsageError } from '../../core/errors.js';
import { packageVersion } from '../../core/paths.js';
import { freshSeed } from '../../core/random.js';
import { shownPath } from '../../core/shown-path.js';
import { writeWhole } from '../../core/output.js';
import { createCommandDirectory } from '../../run/output/directory.js';
import { writeLinkedPage } from '../../run/output/links.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import type { Request } from '../request/request.js';
import { analyse } from './analyse.js';
import type { CampaignResult } from './campaign.js';
import { checkCampaign, type CampaignCommandOptions, type CheckedCampaign } from './check-campaign.js';
import { asCounted } from './hosts.js';
import { formatRoundsCsv } from './report/csv.js';
import { drawSeriesPage, summarizeSeries } from './report/series-page.js';
import { CampaignStore } from './store.js';
import { readStoredResult } from './stored-result.js';
import { foldVerdicts } from '../../verdict/checks/fold.js';
import { isMasked, refuseNeedless } from './originals.js';

/** A series is one campaign for each of several scenarios, with the same configurations, and one page for all. */

const RECORD = 'campaigns.json';

const recordSchema = z.object({
  kind: z.literal('campaigns'),
  schemaVersion: z.literal(1),
  campaigns: z.array(z.object({ directory: z.string() })).min(1),
});

export interface SeriesResult {
  kind: 'campaigns';
  schemaVersion: 1;
  harnessVersion: string;
  verdict: CampaignResult['verdict'];
  headline: string;
  details: string;
  /** `directory` is relative to that of the series. */
  campaigns: (CampaignResult & { directory: string })[];
}

/** A series that can begin or go on. */
export interface Series {
  path: string;
  members: { directory: string; checked: CheckedCampaign; result: CampaignResult }[];
}

export function isSeriesDirectory(path: string): boolean {
  return existsSync(join(path, RECORD));
}

/**
 * Checks the campaigns of all scenarios, and only then stores them without rounds. Each is then resumed.
 * @throws as checkCampaign; UsageError `SERIES` for a scenario that is named twice, or a user's cluster.
 */
export async function beginSeries(
  names: readonly string[],
  options: CampaignCommandOptions,
  request: Request,
): Promise<Series> {
  if (request.target) {
    const hint = 'Run one campaign for each scenario, or use `drill`.';
    throw new UsageError('expected one scenario on a cluster of your own, got several', { code: 'SERIES', hint });
  }
  const seed = options.seed ?? freshSeed();
  // Rounds are matched with those of a baseline by its seed.
  const shared = { ...options, among: names.length, ...(options.baseline === undefined && { seed }) };
  const all: CheckedCampaign[] = [];
  for (const name of names) all.push(await checkCampaign(name, shared, request));
  const scenarios = all.map(({ campaign }) => campaign.scenario);
  const twice = scenarios.find((name, index) => scenarios.indexOf(name) !== index);
  if (twice !== undefined) throw new UsageError(`expected each scenario once, got ${twice} again`, { code: 'SERIES' });
  const members: Series['members'] = [];
  for (const checked of all) {
    const [store, result] = [await checked.openStore(), analyse(checked.campaign)];
    await store.write(result);
    members.push({ directory: store.path, checked, result });
  }
  const name = { startedAt: wallNow().toISOString(), seed };
  const series = { path: createCommandDirectory(join(options.out, 'campaigns'), name, 'CAMPAIGN_DIRECTORY'), members };
  await writeSeries(series);
  return series;
}

/** @throws as checkCampaign; UsageError `CAMPAIGN_INVALID` if the directory holds no series. */
export async function resumeSeries(
  path: string,
  options: CampaignCommandOptions,
  request: Request,
  names: readonly string[] = [],
): Promise<Series> {
  const members: Series['members'] = [];
  const directories = await listMembers(path);
  refuseNeedless(names[0], directories);
  for (const [index, directory] of directories.entries()) {
    const name = isMasked(directory) ? names[index] : undefined;
    const checked = await checkCampaign(name, { ...options, resume: directory }, request);
    members.push({ directory, checked, result: analyse(checked.campaign) });
  }
  return { path: realpathSync(path), members };
}

/** The directories of the campaigns of a series. */
async function listMembers(path: string): Promise<string[]> {
  const file = join(path, RECORD);
  const record = await readFile(file, 'utf8')
    .then((text) => recordSchema.parse(JSON.parse(text)))
    .catch((cause: unknown) => {
      const message = `expected campaigns of this version in ${file}, got something else: ${messageOf(cause)}`;
      throw new UsageError(message, { code: 'CAMPAIGN_INVALID', cause });
    });
  // `latest` is a link, and the campaigns lie beside its target's folder.
  return record.campaigns.map(({ directory }) => join(realpathSync(path), directory));
}

/** The result of some campaigns together. `path` is the directory of the series. */
function joinCampaigns(
  path: string,
  members: readonly Pick<Series['members'][number], 'directory' | 'result'>[],
): SeriesResult {
  const campaigns = members.map(({ directory, result }) => ({ ...result, directory: relative(path, directory) }));
  const { headline, details } = summarizeSeries(campaigns.map(asCounted));
  return {
    kind: 'campaigns',
    schemaVersion: 1,
    harnessVersion: packageVersion(),
    verdict: foldVerdicts(campaigns.map(({ verdict }) => verdict)),
    headline,
    details,
    campaigns,
  };
}

/** Writes campaigns.json, both reports and the rounds as CSV. */
export async function writeSeries({ path, members }: Series): Promise<SeriesResult> {
  const result = joinCampaigns(path, members);
  await writeWhole(join(path, RECORD), `${JSON.stringify(result, null, 2)}\n`);
  await writeReports(path, result);
  return result;
}

/** Rewrites the reports of a stored series and of its campaigns. @throws as resumeSeries and readStoredResult */
export async function rewriteSeries(path: string): Promise<SeriesResult> {
  const members = [];
  for (const directory of await listMembers(path)) {
    const result = await readStoredResult(directory);
    await new CampaignStore(directory).writeReports(result);
    members.push({ directory, result });
  }
  const result = joinCampaigns(realpathSync(path), members);
  await writeReports(path, result);
  return result;
}

async function writeReports(path: string, result: SeriesResult): Promise<void> {
  const page = drawSeriesPage(result, shownPath(path));
  await writeLinkedPage(join(path, 'report.html'), toHtml(page));
  await writeWhole(join(path, 'report.md'), toMarkdown(page));
  await writeWhole(join(path, 'rounds.csv'), formatRoundsCsv(result.campaigns.map(asCounted)));
}
