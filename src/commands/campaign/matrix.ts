import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../core/errors.js';
import { checkScenario, type StackContext } from '../../scenario/file/check.js';
import type { ConfigurationRecord } from '../../scenario/file/configuration-record.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { otherSettings } from '../../cluster/topology/packages.js';
import type { Topology } from '../../cluster/topology/topology.js';
import { chosenSettings } from '../../cluster/topology/replication.js';
import {
  relabelSettings,
  settingLabel,
  mergeSettings,
  type SettingOverrides,
  type StackSettings,
} from '../../cluster/components/settings.js';
import {
  applyConfiguration,
  isWhole,
  MATRIX_PROGRAMS,
  parseMatrix,
  type Configuration,
  type Dimension,
} from '../request/matrix-option.js';
import { nameCell } from './names.js';

export { applyConfiguration, isWhole, MATRIX_PROGRAMS, parseMatrix, settingLabel, type Configuration, type Dimension };

/** One combination of the matrix. */
export interface PlannedCell {
  name: string;
  chosen: Record<string, string | number | boolean>;
  settings: StackSettings;
  /** The scenario with these settings, so that a round's scenario.yaml shows what ran. */
  scenario: Scenario;
  topology: Topology;
  /** As in a stored cell. */
  source?: string;
  configuration?: ConfigurationRecord | undefined;
}

/**
 * Returns a scenario for every combination of the values; without a matrix, the scenario itself.
 * @throws UsageError `MATRIX_REFUSED` with the reason, where a combination could not run with its settings.
 */
export function planCells(scenario: Scenario, dimensions: readonly Dimension[], context: StackContext): PlannedCell[] {
  const problems: string[] = [];
  const cells = listCombinations(dimensions).map(({ name, chosen }) => {
    const single = Object.entries(chosen).filter(([setting]) => !isWhole({ name: setting }));
    const settings = { ...scenario.stack.settings, ...(Object.fromEntries(single) as SettingOverrides) };
    const own = { ...scenario, stack: { ...scenario.stack, settings } };
    const issues = checkScenario(own, context).map(({ message }) =>
      name === '' ? message : `${nameCell({ name })}: ${relabelSettings(message)}`,
    );
    problems.push(...issues);
    const merged = mergeSettings(context.profile, chosenSettings(own.stack));
    return {
      name,
      chosen,
      settings: { ...merged, ...otherSettings(own.stack) },
      scenario: own,
      topology: context.topology,
    };
  });
  if (problems.length === 0) return cells;
  const hint = 'To use a setting for all combinations, give it with --set.';
  throw new UsageError(problems.join('\n'), { code: 'MATRIX_REFUSED', ...(dimensions.length > 0 ? { hint } : {}) });
}

/** Puts planned cells into the order of a campaign's own. The queue's jsonb reorders the settings of a matrix. */
export function alignCells(
  planned: readonly PlannedCell[],
  own: readonly Pick<PlannedCell, 'name' | 'chosen'>[],
): PlannedCell[] {
  return own.map(({ name, chosen }) => {
    const cell = planned.find((one) => isDeepStrictEqual(one.chosen, chosen));
    if (!cell) throw new Error(`the matrix has no cell ${name}`);
    return { ...cell, name };
  });
}

/** Every combination of the values, with the last dimension changing fastest. */
export function listCombinations(dimensions: readonly Dimension[]): Pick<PlannedCell, 'name' | 'chosen'>[] {
  return dimensions.reduce<Pick<PlannedCell, 'name' | 'chosen'>[]>(
    (all, { name, values, labels }) =>
      all.flatMap((one) =>
        values.map((value, index) => ({
          name: `${one.name} ${settingLabel(name)}=${labels[index] ?? ''}`.trim(),
          chosen: { ...one.chosen, [name]: value },
        })),
      ),
    [{ name: '', chosen: {} }],
  );
}

/** The matrix as campaign.json stores it: values as text, by the setting's label. */
export function matrixAsText(dimensions: readonly Dimension[]): Record<string, string[]> {
  return Object.fromEntries(dimensions.map(({ name, labels }) => [settingLabel(name), labels]));
}

/** Parses the matrix of a stored campaign. @throws UsageError `MATRIX_INVALID` for a file that was edited by hand. */
export function matrixFromText(matrix: Readonly<Record<string, readonly string[]>>): Dimension[] {
  return parseMatrix(Object.entries(matrix).map(([name, values]) => `${name}=${values.join(',')}`));
}
