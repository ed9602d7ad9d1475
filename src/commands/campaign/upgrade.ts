import { join } from 'node:path';
import { isMapping } from '../../cluster/topology/pass-through-settings.js';
import { ChaosError } from '../../core/errors.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { isFilterRemark, upgradeSteps } from '../../scenario/file/upgrade.js';
import { withoutConsent } from '../../targets/shared/upgrade-project.js';
import type { Campaign, Round } from './campaign.js';
import { planStored } from './plan.js';
import { summarizeSetup } from './setup.js';

/**
 * Gives a stored campaign or baseline today's shape, before its schema checks it. A measurement that its release did
 * not take stays absent.
 */
export function upgradeCampaign(stored: unknown): unknown {
  if (!isMapping(stored)) return stored;
  const { steps, comparison, cells, projectOptions } = stored;
  return {
    ...stored,
    steps: upgradeSteps(steps),
    comparison: upgradeComparison(comparison),
    ...(typeof projectOptions === 'string' && { projectOptions: withoutConsent(projectOptions) }),
    ...(Array.isArray(cells) && { cells: cells.map(upgradeCell) }),
  };
}

function upgradeCell(cell: unknown): unknown {
  if (!isMapping(cell) || !Array.isArray(cell['rounds'])) return cell;
  return { ...cell, rounds: cell['rounds'].map(dropFilterRemark) };
}

/** The report of the round itself still has that assumption. */
function dropFilterRemark(round: unknown): unknown {
  if (!isMapping(round) || !isMapping(round['advice'])) return round;
  const { notTested } = round['advice'];
  if (!Array.isArray(notTested)) return round;
  return { ...round, advice: { ...round['advice'], notTested: notTested.filter((one) => !isFilterRemark(one)) } };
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

/** Gives the configurations of an earlier release's campaign their setups, if its scenario can still be planned. */
export async function upgradeSetups(campaign: Campaign, directory: string): Promise<Campaign> {
  if (campaign.cells.every(({ setup }) => setup)) return campaign;
  const file = join(directory, 'scenario.yaml');
  try {
    const planned = await planStored(campaign, (await loadScenarioFile(file)).scenario, file);
    const cells = campaign.cells.map((cell, index) => ({
      ...cell,
      setup: planned[index] && summarizeSetup(planned[index]),
    }));
    return { ...campaign, cells };
  } catch (error) {
    // Its report then says that the route is not known.
    if (error instanceof ChaosError) return campaign;
    throw error;
  }
}

/** Up to 0.11.0, a busy machine alone left a round out. What its routes and clients lost is real all the same. */
export function wasLeftOutAsBusy({ leftOut }: Pick<Round, 'leftOut'>): boolean {
  return leftOut === 'the machine was busy';
}
