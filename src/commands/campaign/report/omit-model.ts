import type { CampaignResult } from '../campaign.js';
import { findOutageLimitMs } from '../limits.js';

/** Returns the result without the model's ranges if the outage has a limit, as the report of a run does. */
export function omitModel(result: CampaignResult): CampaignResult {
  if (findOutageLimitMs(result.cells) === undefined) return result;
  const analysis = result.analysis.map((cell) => ({
    ...cell,
    distributions: cell.distributions.map((one) => ({ ...one, predicted: null, outside: 0 })),
  }));
  return { ...result, analysis };
}
