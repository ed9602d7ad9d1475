import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../../core/errors.js';
import { analyse } from './analyse.js';
import type { CampaignResult, CellComparison } from './campaign.js';
import { readCampaignDirectory } from './store.js';
import { upgradeCampaign } from './upgrade.js';
import { applyRetraction } from './retraction.js';

const outcome = z.enum(['regression', 'none', 'inconclusive']);

/** What a campaign's rounds do not tell: its baseline may be gone. */
const endingSchema = z.object({
  stoppedBy: z.string().optional(),
  baselineNotSaved: z.string().optional(),
  comparison: z
    .object({
      baseline: z.string(),
      baselineStartedAt: z.string(),
      maxRegression: z.string(),
      outcome,
      warnings: z.array(z.string()),
      cells: z.array(z.looseObject({ cell: z.string(), outcome, sentence: z.string(), changes: z.looseObject({}) })),
    })
    .nullish(),
});

/** The result of the campaign in a directory, with the comparison that it has stored. @throws as readCampaign */
export async function readStoredResult(directory: string): Promise<CampaignResult> {
  const campaign = await readCampaignDirectory(directory);
  const file = join(directory, 'campaign.json');
  const parsed = endingSchema.safeParse(upgradeCampaign(JSON.parse(await readFile(file, 'utf8'))));
  if (!parsed.success) {
    const message = `expected a campaign in ${file}, got something else at ${parsed.error.issues[0]?.path.join('.')}`;
    throw new UsageError(message, { code: 'CAMPAIGN_INVALID' });
  }
  const { comparison, stoppedBy, baselineNotSaved } = parsed.data;
  const cells = (comparison?.cells ?? []) as unknown as CellComparison[];
  const ending = { ...(stoppedBy && { stoppedBy }), ...(baselineNotSaved && { baselineNotSaved }) };
  return applyRetraction(analyse(campaign, comparison ? { ...comparison, cells } : null, ending));
}
