import { Comparison } from '../../../core/comparison.js';
import type { Analysis } from '../analysis.js';
import { sitePromotionsOf } from '../failover/sites.js';

/** Whether a promoted standby cluster lacked all that was lost. No commit waits for one, and no setting bounds its lag. */
export function isLostWithSite(analysis: Analysis): boolean {
  const lost = sitePromotionsOf(analysis).reduce((sum, { lostWrites: count }) => sum + (count ?? 0), 0);
  return lost > 0 && lost === analysis.ledger.lost.length;
}

export function expectedOf(analysis: Analysis): Comparison | 'bounded' | null {
  const { scenario, facts } = analysis;
  const expectation = scenario.expect.lostWrites;
  if (expectation instanceof Comparison) return expectation;
  if (!facts.config) return null;
  return facts.config.patroni.synchronousMode && !isLostWithSite(analysis) ? expectation.sync : expectation.async;
}
