import { isDeepStrictEqual } from 'node:util';
import { pinPatroniSource } from '../../infra/images/patroni-source.js';
import { ROUTE_LOAD } from '../../core/connection-bounds.js';
import { UsageError } from '../../core/errors.js';
import { loadTopology, topologyOf } from '../../cluster/topology/topology.js';
import { routeIssues } from './checks/routes.js';
import { hasCommandStep, isolateByDefault } from './commands.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { DATA_KEYS } from './data.js';
import { loadScenarioFile, scenarioFrom, type Chosen } from './load.js';
import type { Scenario, ScenarioInput } from './schema.js';
import { applySettings, loadStackFile } from './stack-file.js';
import { ADDED_ROUTE } from './added-proxy.js';
import { adaptToConfiguration, readSettings } from './adapt.js';
import { makeWorstCase } from './worst-case.js';
import { findWorstPlacement } from './worst-placement.js';
import type { FurtherSetting } from '../../cluster/components/patroni/further-settings.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import type { UserOptions } from './user-options.js';
import type { ConfigurationRecord } from './configuration-record.js';
import { refuseMasked } from './stored.js';

/** What a command line or a program may choose in the place of a scenario. */
export interface Choices extends Chosen {
  /** The name of the user's configuration. Unless `userStack` has it already, it is the path of a stack file. */
  stack?: string | undefined;
  topology?: string | undefined;
  /** Those of `--set`. They win over the scenario's, and over the user's own files. */
  settings?: SettingOverrides | undefined;
  furtherSettings?: readonly FurtherSetting[] | undefined;
  userOptions?: UserOptions | undefined;
  profile?: string | undefined;
  /** `all`, or names of routes with commas between them. */
  routes?: string | undefined;
  /** Refuse a scenario that the chosen versions cannot run, instead of skipping it. */
  checksVersions?: boolean;
  /** Adds to the scenario what the rules know of its cluster and its failure (rules/question/apply-rules.ts). */
  consultRules?: ((scenario: Scenario) => Promise<void>) | undefined;
  /** Returns why each failure of the list is left out on that stack (rules/question/select-failures.ts). */
  listLeftOut?: ((stack: Scenario['stack']) => Promise<Map<string, string>>) | undefined;
  /** Returns what a campaign keeps of the user's files, and of the rules' findings (rules/question/record-configuration.ts). */
  recordConfiguration?: ((scenario: Scenario) => Promise<ConfigurationRecord>) | undefined;
}

/** What `--routes` says for every route of the topology. */
const ALL_ROUTES = 'all';

/**
 * Reads a scenario, from a file or an object, in order to run it, with these choices.
 * @throws UsageError as loadScenarioFile, refuseMasked, onRoutes and pinPatroniSource
 */
export async function loadToRun(
  source: string | ScenarioInput,
  {
    profile,
    routes,
    stack,
    settings,
    furtherSettings,
    userOptions,
    consultRules,
    recordConfiguration: _record,
    listLeftOut: _listLeftOut,
    ...chosen
  }: Choices,
): Promise<Scenario> {
  const userStack = chosen.userStack ?? (stack === undefined ? undefined : await loadStackFile(stack));
  // A run with versions that the command chose is skipped instead, so that its other runs go on.
  const checksVersions = chosen.suite === undefined && chosen.versions === undefined;
  const needsProxy =
    routes === undefined || routes === ALL_ROUTES ? undefined : splitRoutes(routes).includes(ADDED_ROUTE);
  const options = { checksVersions, needsProxy, ...chosen, userStack, isToRun: true };
  const loaded = await (typeof source === 'string' ? loadScenarioFile(source, options) : scenarioFrom(source, options));
  const { scenario, builtIn } = loaded;
  // The file of an earlier run may have it.
  delete scenario.sideOf;
  if (profile !== undefined) scenario.stack.profile = profile;
  scenario.stack = await applySettings(scenario, { settings, furtherSettings }, options.checksVersions);
  refuseMasked(loaded);
  if (!builtIn && hasCommandStep(scenario)) scenario.stack = isolateByDefault(scenario.stack);
  if (userOptions) scenario.userOptions = { ...scenario.userOptions, ...userOptions };
  // A figure for reads holds only on the route for which it was written.
  const isOnOtherRoute = routes !== undefined || scenario.stack.topology !== builtIn?.stack.topology;
  const isOtherCluster =
    (userStack ?? furtherSettings) !== undefined || (isOnOtherRoute && typeof builtIn?.expect.readOutage === 'object');
  if (builtIn) {
    const needsAdapting = isOtherCluster || (await hasOtherSettings(scenario, builtIn));
    // Outside the list of failures, a scenario on its own stack is a demonstration, with its own timing.
    if (needsAdapting || builtIn.acceptance) makeWorstCase(scenario);
    // A scenario for a running cluster was adapted when it was read.
    if (needsAdapting && !scenario.stack.project) await adaptToConfiguration(scenario, builtIn);
    // On a real cluster, each move would be one more switchover.
    const placement = scenario.isWorstCase && !scenario.stack.project && findWorstPlacement(scenario);
    if (placement) scenario.placement ??= placement;
  }
  if (!chosen.awaitsCluster) await consultRules?.(scenario);
  await pinSource(scenario);
  // The routes of a user's cluster are known only with its stack.
  return routes === undefined || chosen.awaitsCluster ? scenario : onRoutes(scenario, routes);
}

function splitRoutes(written: string): string[] {
  return written.split(',').map((name) => name.trim());
}

async function hasOtherSettings(scenario: Scenario, builtIn: Scenario): Promise<boolean> {
  // The scenario's figures, such as a rejoin within 60 s, do not hold at another size or load either.
  if (DATA_KEYS.some((key) => !isDeepStrictEqual(scenario.stack[key] || null, builtIn.stack[key] || null))) return true;
  return !isDeepStrictEqual(await readSettings(scenario), await readSettings(builtIn));
}

/** Replaces a ref of Patroni's source by its commit, so that the run can be repeated. @throws as pinPatroniSource */
export async function pinSource({ stack }: Scenario): Promise<void> {
  if (stack.patroniSource !== undefined) stack.patroniSource = await pinPatroniSource(stack.patroniSource);
}

/**
 * The scenario on these routes, as `--routes` names them: `all`, or a list with commas. The load becomes as small as
 * that of the other routes: all of them are to be measured alike.
 * @throws UsageError `ROUTES` for a route that neither the topology nor the larger one has.
 */
export async function onRoutes(scenario: Scenario, written: string): Promise<Scenario> {
  const named = await topologyOf({ ...scenario.stack, routes: undefined });
  const larger = named.withRoutes === undefined ? named : await loadTopology(named.withRoutes);
  const routes = written === ALL_ROUTES ? Object.keys(larger.routes) : splitRoutes(written);
  const { writesPerSecond, sessions: writers, readsPerSecond, readers } = ROUTE_LOAD;
  const load = { ...scenario.load, writesPerSecond, writers, readsPerSecond, readers };
  const changed = { ...scenario, load, adaptiveLoad: false, stack: { ...scenario.stack, routes } };
  const issues = routeIssues(changed, { topology: larger, profile: await loadProfile(scenario.stack.profile) });
  if (issues.length === 0) return changed;
  throw new UsageError(issues.map(({ message }) => `--routes: ${message}`).join('\n'), { code: 'ROUTES' });
}
