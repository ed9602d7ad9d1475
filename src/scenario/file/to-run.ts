import { pinPatroniSource } from '../../infra/images/patroni-source.js';
import { onRoutes } from './on-routes.js';
import { builtInLike, loadScenarioFile, scenarioFrom, type Chosen } from './load.js';
import type { Scenario, ScenarioInput } from './schema.js';
import { applySettings, loadStackFile } from './stack-file.js';
import { adaptToStackFile } from './adapt.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import type { UserOptions } from './user-options.js';

/** What a command line or a program may choose in the place of a scenario. */
export interface Choices extends Chosen {
  /** The name of the user's configuration. Unless `userStack` has it already, it is the path of a stack file. */
  stack?: string | undefined;
  topology?: string | undefined;
  /** Those of `--set`. They win over the scenario's, and over the user's own files. */
  settings?: SettingOverrides | undefined;
  userOptions?: UserOptions | undefined;
  profile?: string | undefined;
  /** `all`, or names of routes with commas between them. */
  routes?: string | undefined;
  /** Refuse a scenario that the chosen versions cannot run, instead of skipping it. */
  checksVersions?: boolean;
}

/**
 * Reads a scenario, from a file or an object, in order to run it, with these choices.
 * @throws UsageError as loadScenarioFile, onRoutes and pinPatroniSource
 */
export async function loadToRun(
  source: string | ScenarioInput,
  { profile, routes, stack, settings, userOptions, ...chosen }: Choices,
): Promise<Scenario> {
  const userStack = chosen.userStack ?? (stack === undefined ? undefined : await loadStackFile(stack));
  // A run with versions that the command chose is skipped instead, so that its other runs go on.
  const checksVersions = chosen.suite === undefined && chosen.versions === undefined;
  const options = { checksVersions, ...chosen, userStack };
  const { scenario } = await (typeof source === 'string'
    ? loadScenarioFile(source, options)
    : scenarioFrom(source, options));
  if (profile !== undefined) scenario.stack.profile = profile;
  if (settings) scenario.stack = await applySettings(scenario, settings, options.checksVersions);
  const builtIn = (stack ?? settings) !== undefined && (await builtInLike(scenario));
  if (builtIn) await adaptToStackFile(scenario, builtIn);
  if (userOptions) scenario.userOptions = { ...scenario.userOptions, ...userOptions };
  await pinSource(scenario);
  // The routes of a user's cluster are known only with its stack.
  return routes === undefined || chosen.awaitsCluster ? scenario : onRoutes(scenario, routes);
}

/** Replaces a ref of Patroni's source by its commit, so that the run can be repeated. @throws as pinPatroniSource */
export async function pinSource({ stack }: Scenario): Promise<void> {
  if (stack.patroniSource !== undefined) stack.patroniSource = await pinPatroniSource(stack.patroniSource);
}
