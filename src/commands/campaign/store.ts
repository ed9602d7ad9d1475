import { existsSync, renameSync } from 'node:fs';
import { join, relative } from 'node:path';
import { messageOf, UsageError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import { readUserText } from '../../core/user-text.js';
import { writeWhole } from '../../core/output.js';
import { createCommandDirectory, makeRunDirectory, type RunDirectory } from '../../run/output/directory.js';
import { writeLinkedPage } from '../../run/output/links.js';
import { scenarioArgument } from '../../scenario/file/argument.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { asCounted } from './hosts.js';
import { formatRoundsCsv } from './report/csv.js';
import { campaignPage } from './report/page.js';
import { upgradeCampaign, upgradeSetups } from './upgrade.js';
import { listOtherAttempts } from './load-delay.js';
import { campaignSchema, type Campaign, type CampaignResult, type Round } from './campaign.js';

const RECORD = 'campaign.json';
const MAX_MIB = 64;

/** A campaign's directory, `DIR/<scenario>/campaigns/<UTC time>-<seed>/`, with its rounds in `rounds/`. */
export class CampaignStore {
  /** `argument`: the scenario on the command line, where that is another machine's; by default from scenario.yaml. */
  constructor(
    readonly path: string,
    private readonly argument?: string,
  ) {}

  /** @throws EnvironmentError CAMPAIGN_DIRECTORY if it cannot be created. */
  static create(out: string, scenario: string, seed: number, startedAt: Date): CampaignStore {
    const name = { startedAt: startedAt.toISOString(), seed };
    return new CampaignStore(createCommandDirectory(join(out, scenario, 'campaigns'), name, 'CAMPAIGN_DIRECTORY'));
  }

  file(name: string): string {
    return join(this.path, name);
  }

  /** Creates the directory of a round. An existing one is of a round that did not count, and is renamed. */
  roundDirectory(cellNumber: number, cellName: string, round: number, why?: string): RunDirectory {
    const parent = cellName === '' ? 'rounds' : join('rounds', `${cellNumber}-${cellName.replace(/[^\w=.]+/g, '-')}`);
    const path = this.file(join(parent, String(round).padStart(2, '0')));
    if (existsSync(path)) this.putAside(path, why);
    return makeRunDirectory(path);
  }

  /** Creates the directory of a round's next repeat, beside that of its first run: `rounds/03-repeat-1`. */
  repeatDirectory(round: Round): RunDirectory {
    const first = round.directory.replace(/-repeat-\d+$/, '');
    const path = this.file(`${first}-repeat-${listOtherAttempts(round).length + 1}`);
    if (existsSync(path)) this.putAside(path);
    return makeRunDirectory(path);
  }

  /** Renames the directory of a round, with `why` at its end: it is kept as evidence, but does not count. */
  putAside(path: string, why = 'interrupted'): void {
    let aside = `${path}-${why}`;
    for (let count = 2; existsSync(aside); count++) aside = `${path}-${why}-${count}`;
    renameSync(path, aside);
  }

  /** The scenario's argument on the command line. */
  async scenarioArgument({ scenario }: Pick<Campaign, 'scenario'>): Promise<string> {
    return this.argument ?? scenarioArgument(this.file('scenario.yaml'), scenario);
  }

  /** A path relative to the campaign's directory, as its reports link to it. */
  inside(path: string): string {
    return relative(this.path, path);
  }

  /**
   * Writes campaign.json, both reports and the CSV. A round counts once it is in campaign.json, which is replaced atomically.
   */
  async write(result: CampaignResult): Promise<void> {
    await writeWhole(this.file(RECORD), `${JSON.stringify(result, null, 2)}\n`);
    await this.writeReports(result);
  }

  /** Leaves campaign.json as it is. */
  async writeReports(result: CampaignResult): Promise<void> {
    const page = campaignPage(result, await this.scenarioArgument(result), shownPath(this.path));
    // The page links only to files that exist.
    await writeWhole(this.file('rounds.csv'), formatRoundsCsv([asCounted(result)]));
    await writeLinkedPage(this.file('report.html'), toHtml(page));
    await writeWhole(this.file('report.md'), toMarkdown(page));
  }
}

/**
 * Reads a stored campaign: a campaign.json or a baseline.
 * @throws UsageError `CAMPAIGN_UNREADABLE` if the file cannot be read, `CAMPAIGN_INVALID` if it holds no campaign.
 */
export async function readCampaign(path: string): Promise<Campaign> {
  let text: string;
  try {
    text = await readUserText(path, 'a stored campaign', MAX_MIB);
  } catch (error) {
    throw new UsageError(messageOf(error), { code: 'CAMPAIGN_UNREADABLE', cause: error, hint: READ_HINT });
  }
  const parsed = campaignSchema.safeParse(upgradeCampaign(parseJson(text)));
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  const where = issue && issue.path.length > 0 ? ` at ${issue.path.join('.')}: ${issue.message}` : '';
  const message = `expected a campaign of this version in ${path}, got something else${where}`;
  throw new UsageError(message, { code: 'CAMPAIGN_INVALID', hint: READ_HINT });
}

const READ_HINT = 'Use a file of `campaign --save-baseline FILE`, or the campaign.json of a campaign’s directory.';

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** @throws UsageError as `readCampaign`. */
export async function readCampaignDirectory(directory: string): Promise<Campaign> {
  return upgradeSetups(await readCampaign(join(directory, RECORD)), directory);
}
