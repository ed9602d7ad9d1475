import { join } from 'node:path';
import { findDcs } from '../../cluster/components/dcs-models.js';
import { membersAt } from '../../cluster/components/sites.js';
import { isHarmless } from '../../cluster/topology/changes.js';
import { ChaosError } from '../../core/errors.js';
import { hasAddedProxy } from '../../scenario/file/added-proxy.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { describeFate } from '../../verdict/report/changes.js';
import type { Campaign, Setup } from './campaign.js';
import type { PlannedCell } from './matrix.js';
import { planStored } from './plan.js';

/** The cluster of one configuration, for a reader who has not seen the command. */
export function summarizeSetup({ scenario: { stack }, topology }: Pick<PlannedCell, 'scenario' | 'topology'>): Setup {
  const [route = ''] = stack.routes ?? Object.keys(topology.routes);
  const dcs = findDcs(topology.services);
  // What can change a result comes first.
  const differences = (stack.changes ?? [])
    .filter(({ routine }) => !routine)
    .toSorted((a, b) => Number(isHarmless(a)) - Number(isHarmless(b)));
  return {
    nodes: membersAt(topology.services).length,
    ...(dcs && { dcs: { title: dcs.model.title, members: dcs.members } }),
    router: topology.routes[route]?.router ?? route,
    ...(hasAddedProxy(stack) && { isProxyAdded: true }),
    differences: differences.map((one) => {
      const { at, was, kind } = one;
      const why = describeFate(one);
      return { at, was, why, isAssumed: at === 'not known' || kind === 'assumed', isHarmless: isHarmless(one) };
    }),
  };
}

/** Gives the configurations of an earlier release's campaign their setups, if its scenario can still be planned. */
export async function addSetups(campaign: Campaign, directory: string): Promise<Campaign> {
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
