import { isMapping } from '../../cluster/topology/pass-through-settings.js';
import { upgradeSteps } from '../../scenario/file/upgrade.js';

/**
 * Gives a stored campaign or baseline today's shape, before its schema checks it. A measurement that its release did
 * not take stays absent.
 */
export function upgradeCampaign(stored: unknown): unknown {
  if (!isMapping(stored)) return stored;
  return { ...stored, steps: upgradeSteps(stored['steps']), comparison: upgradeComparison(stored['comparison']) };
}

/** A comparison once was only about the main outage, and had one sentence. */
function upgradeComparison(stored: unknown): unknown {
  if (!isMapping(stored) || !Array.isArray(stored['cells'])) return stored;
  const cells = stored['cells'].map((cell: unknown) => {
    if (!isMapping(cell)) return cell;
    const { outcome, sentence } = cell;
    return { measure: 'writeOutage', outageOutcome: outcome, lossOutcome: 'none', summary: sentence, ...cell };
  });
  return { ...stored, cells };
}
