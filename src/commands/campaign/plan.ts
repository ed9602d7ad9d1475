import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { UsageError } from '../../core/errors.js';
import { parseScenario } from '../../scenario/file/load.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import type { Campaign } from './campaign.js';
import {
  alignCells,
  isWhole,
  listCombinations,
  matrixFromText,
  planCells,
  type Configuration,
  type Dimension,
  type PlannedCell,
} from './matrix.js';
import { nameCell } from './names.js';

/**
 * What a campaign runs: a cell for each combination of the matrix. `load` gives the scenario on a whole configuration.
 * @throws UsageError `MATRIX_REFUSED` for a combination that could not run, and as `load`.
 */
export async function planCampaign(
  load: (configuration: Configuration) => Promise<Scenario>,
  dimensions: readonly Dimension[],
  awaitsCluster = false,
): Promise<PlannedCell[]> {
  const planned: PlannedCell[] = [];
  for (const { name, chosen } of listCombinations(dimensions.filter(isWhole))) {
    const scenario = await load(chosen).catch((error: unknown) => {
      if (name === '' || !(error instanceof UsageError)) throw error;
      throw new UsageError(`${nameCell({ name })}: ${error.message}`, {
        code: error.code,
        cause: error,
        ...(error.hint && { hint: error.hint }),
      });
    });
    const context = {
      topology: await topologyOf(scenario.stack),
      profile: await loadProfile(scenario.stack.profile),
      awaitsCluster,
    };
    const own = dimensions.map((dimension) => {
      const value = chosen[dimension.name];
      return value === undefined ? dimension : { ...dimension, values: [value], labels: [String(value)] };
    });
    const source = name === '' ? {} : { source: stringify(scenario) };
    planned.push(...planCells(scenario, own, context).map((cell) => ({ ...cell, ...source })));
  }
  return alignCells(planned, listCombinations(dimensions));
}

/**
 * The cells of a stored campaign. It holds each whole configuration itself, so it needs no stack file.
 * `file` is its scenario.yaml, from which `scenario` was read.
 */
export async function planStored(
  { matrix, cells }: Campaign,
  scenario: Scenario,
  file: string,
): Promise<PlannedCell[]> {
  const load = async (configuration: Configuration): Promise<Scenario> => {
    const { source } = cells.find(({ chosen }) => isDeepStrictEqual({ ...chosen, ...configuration }, chosen)) ?? {};
    return source === undefined ? scenario : (await parseScenario(source, file)).scenario;
  };
  return alignCells(await planCampaign(load, matrixFromText(matrix)), cells);
}
