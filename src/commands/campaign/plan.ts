import type { Scenario } from '../../scenario/file/schema.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { topologyOf, type Topology } from '../../cluster/topology/topology.js';
import { planCells, type Dimension, type PlannedCell } from './matrix.js';

/**
 * What a campaign runs: a cell for each combination of settings, and the topology of all of them.
 * @throws UsageError `MATRIX_REFUSED` for a combination that could not run.
 */
export async function planCampaign(
  scenario: Scenario,
  dimensions: readonly Dimension[],
): Promise<{ cells: PlannedCell[]; topology: Topology }> {
  const topology = await topologyOf(scenario.stack);
  const profile = await loadProfile(scenario.stack.profile);
  return { cells: planCells(scenario, dimensions, { topology, profile }), topology };
}
