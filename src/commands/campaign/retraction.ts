import { describeCells, explainRetraction } from '../../verdict/report/retracted.js';
import type { CampaignResult } from './campaign.js';
import { summarizeCampaign } from './headline.js';
import { asCounted } from './hosts.js';

/** Returns the result of stored rounds, which is inconclusive if a later release has retracted its pass. */
export function applyRetraction(result: CampaignResult): CampaignResult {
  const retraction = explainRetraction({
    ...result,
    ...describeCells(result.cells),
    hasService: result.serviceOptions !== undefined,
    hasSeveralRoutes: (result.routes?.length ?? 0) > 1,
    isBusyCampaign: result.counts.busy > 0,
    hasBaseline: Boolean(result.comparison),
  });
  if (result.verdict !== 'pass' || retraction === undefined) return result;
  const retracted: CampaignResult = { ...result, verdict: 'inconclusive', retraction };
  const { headline, details } = summarizeCampaign(asCounted(retracted));
  return { ...retracted, headline, details };
}
