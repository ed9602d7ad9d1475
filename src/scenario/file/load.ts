import { existsSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { Comparison } from '../../core/comparison.js';
import { didYouMean, oneOf } from '../../core/nearest.js';
import { readUserText } from '../../core/user-text.js';
import { readYaml } from '../../core/yaml/read.js';
import { refusal, type Path, type Problem, type YamlSource } from '../../core/yaml/source.js';
import { patroniNameOf } from '../../cluster/components/patroni/dynamic-settings.js';
import { listProfiles, loadProfile, profileName } from '../../cluster/topology/profile.js';
import type { WrittenPackages } from '../../cluster/topology/packages.js';
import type { ReplicationMode } from '../../cluster/topology/replication-modes.js';
import { listTopologies, topologyOf } from '../../cluster/topology/topology.js';
import { addOnsOf } from '../../cluster/topology/add-ons/registry.js';
import { withImpliedAddOns } from './implied-add-ons.js';
import { checkScenario, listNodeIssues, type Issue } from './check.js';
import { versionIssues } from './checks/versions.js';
import { upgradeScenario } from './upgrade.js';
import { stepVariant } from './step-variant.js';
import { scenarioSchema, type Scenario, type ScenarioInput } from './schema.js';
import { withDumpNeeds } from './dumps/dump-needs.js';
import { DATA_KEYS, INSTALLED_KEYS } from './data.js';
import { dataIssues, splitDataChoices, withDataChoices, withDataPaths, type DataChoices } from './data-files.js';
import { hasService, resolveFolders, type ServiceOptions } from '../clients/service/options.js';
import { chooseClients } from './chosen-clients.js';
import { fileOfScenario } from './files.js';
import { addProxy } from './added-proxy.js';
import { adaptToConfiguration } from './adapt.js';
import { refuseOtherFile } from './other-file.js';
import { isVersionPath, mergeVersions, resolveBinaries } from '../../cluster/topology/origins.js';
import { settingLabel } from '../../cluster/components/settings.js';
import { withoutReplication } from '../../cluster/topology/replication.js';
import { maskScenario } from './mask.js';
import { findTypedKey, nameTargets } from './node-names.js';
import { StandIns } from './stand-ins.js';
import { learnOwnTexts, restoreOriginals } from './stored.js';
import { singleSteps } from './steps.js';
import { shownPath } from '../../core/shown-path.js';
import { isOwnCommand } from '../steps/command-step.js';
import type { NodeNames } from '../../core/node-names.js';
import { describeUnknownNode } from './checks/named-leaders.js';

export interface LoadedScenario {
  scenario: Scenario;
  /** The name of the file in messages. */
  file: string;
  /** The original text. */
  source: string;
  /** The built-in scenario that it is. It is looked for only with `isToRun`, a stack or clients. */
  builtIn?: Scenario | undefined;
}

interface LoadOptions extends Chosen {
  /** Only a campaign's matrix chooses it. */
  topology?: string | undefined;
  /** Refuse what the versions of the stack cannot do. Without it, such a scenario can still be judged again. */
  checksVersions?: boolean;
  /** It belongs to a run that is over, and was checked before that. `watch` has one that would not pass. */
  hasRun?: boolean;
  /** It is about to run with the user's settings or limits. */
  isToRun?: boolean;
}

/** What a command chooses in the place of the scenario, by the keys of its `stack`. */
export interface Chosen extends DataChoices, ServiceOptions, WrittenPackages {
  replication?: ReplicationMode | undefined;
  /** `all`, built-in clients with commas between them, or a file with `clients:`. */
  clients?: string | undefined;
  /** The whole stack, from a file of its own (stack-file.ts). */
  userStack?: Scenario['stack'] | undefined;
  /** It is loaded again with `userStack` once the user's cluster is found. */
  awaitsCluster?: boolean | undefined;
  /** Whether a twin without a proxy gets ours (added-proxy.ts). By default it does for a service. */
  needsProxy?: boolean | undefined;
  /** Fits a scenario from the list of failures to `userStack` (rules/question/fit-failure.ts). */
  fitFailure?: ((scenario: Scenario, userStack: Scenario['stack']) => Promise<void>) | undefined;
}

const INVALID = 'SCENARIO_INVALID';

/**
 * Reads a scenario from a file and checks it against the stack that it names.
 * @throws UsageError `SCENARIO_INVALID` with all problems, one `file:line:column: expected …, got …` a line;
 *   `FILE_MISSING` when there is no such file.
 */
export async function loadScenarioFile(path: string, options: LoadOptions = {}): Promise<LoadedScenario> {
  return parseScenario(await readUserText(path, 'a scenario file'), path, options);
}

/**
 * Parses and checks the text of a scenario. `file` is only its name in messages.
 * @throws UsageError `SCENARIO_INVALID`
 */
export async function parseScenario(text: string, file: string, options: LoadOptions = {}): Promise<LoadedScenario> {
  const {
    checksVersions = false,
    hasRun = false,
    isToRun = false,
    userStack,
    awaitsCluster,
    needsProxy,
    fitFailure,
    clients,
    app,
    appUrl,
    ...choices
  } = options;
  const [dataChoices, chosen] = splitDataChoices(choices);
  refuseOtherFile(text, file, 'a scenario', INVALID);
  learnOwnTexts();
  const standIns = new StandIns();
  const { value, source } = readYaml(text, scenarioSchema, {
    file,
    code: INVALID,
    variantOf: stepVariant,
    isText: isVersionPath,
    learnSecrets: maskScenario,
    upgrade: (stored) => standIns.replace(upgradeScenario(hasRun ? stored : restoreOriginals(stored))),
  });
  const scenario = standIns.putBack(value);
  if (!hasRun) locateUsersTexts(scenario, source);
  scenario.title ||= scenario.name;
  if (!hasRun && mayLowerLoad(scenario, source)) scenario.adaptiveLoad ??= true;
  scenario.stack = resolveBinaries(withDataPaths(scenario.stack, dirname(file)), dirname(file));
  resolveFolders(scenario.clients ?? scenario.stack.clients, dirname(file));
  if (scenario.clients && scenario.stack.clients) {
    const message = 'expected clients either here or at the top of the scenario, got both';
    throw refusal(file, [{ ...source.atKey(['stack', 'clients']), message }], INVALID);
  }
  const given = Object.entries(chosen).filter(([, value]) => value !== undefined);
  const isOwnStack = isDeepStrictEqual({ ...scenario.stack, ...Object.fromEntries(given) }, scenario.stack);
  if (scenario.change && (userStack || !isOwnStack)) {
    const message = 'expected no option that chooses another stack: a change has its own two';
    throw refusal(file, [{ ...source.atKey(['change']), message }], INVALID);
  }
  const changeAt = scenario.steps.findIndex((step) => 'change' in step);
  if (changeAt >= 0 && !scenario.change) {
    const message = 'expected a `change` at the top of the scenario for this step';
    throw refusal(file, [{ ...source.at(['steps', changeAt]), message }], INVALID);
  }
  if (!hasRun && !scenario.isWorstCase) delete scenario.hasBuiltInLimit;
  if (await hasBuiltInLimit(scenario, file)) scenario.hasBuiltInLimit = true;
  const writtenStack = scenario.stack;
  if (userStack) scenario.stack = inPlaceOf(scenario.stack, userStack, source);
  const isChosen = isToRun || (userStack ?? clients ?? appUrl) !== undefined;
  const builtIn = isChosen ? await builtInLike(scenario) : undefined;
  if (isChosen) await forgetEarlierRun(scenario, userStack !== undefined);
  if (builtIn?.acceptance && userStack) await fitFailure?.(scenario, userStack);
  if (userStack && !(builtIn && fitFailure)) delete scenario.acceptance;
  if (userStack && chosen.replication) scenario.stack.settings = withoutReplication(scenario.stack.settings);
  Object.assign(scenario.stack, Object.fromEntries(given), mergeVersions(scenario.stack, chosen));
  scenario.stack = withDataChoices(scenario.stack, dataChoices);
  await chooseClients(scenario, clients, { app, appUrl });
  if (userStack && (needsProxy ?? hasService(scenario.clients))) scenario.stack = addProxy(scenario.stack);
  if (builtIn && userStack && !userStack.project) await matchRoutes(scenario, builtIn);
  if (builtIn && hasService(scenario.clients)) spareLoad(scenario);
  if (builtIn && userStack?.project) await adaptToConfiguration(scenario, builtIn);
  scenario.stack = withImpliedAddOns(scenario);
  if (!hasRun && !scenario.stack.project)
    scenario.stack = await withDumpNeeds(
      scenario.stack,
      checksVersions || (chosen.suite ?? chosen.versions) === undefined,
    );
  if (hasRun) return { scenario, file, source: text };
  const { nodeNames, firstLeader } = scenario.stack;
  nameTargets(scenario, !builtIn || scenario.hasMemberNames === true);
  // The first leader of a stack file has its key already.
  if (
    nodeNames &&
    firstLeader !== undefined &&
    writtenStack.firstLeader !== undefined &&
    !builtIn &&
    !scenario.hasMemberNames
  )
    scenario.stack.firstLeader = findFirstLeader(firstLeader, nodeNames, source);
  if (nodeNames) scenario.hasMemberNames = true;
  const problems = await (userStack?.project
    ? findWrongNodes(scenario, writtenStack, source)
    : problemsOnStack(scenario, source, checksVersions, awaitsCluster));
  if (problems.length > 0) throw refusal(file, problems, INVALID);
  return { scenario, file, source: text, builtIn };
}

/**
 * Checks a scenario given as an object, as tests and programs do. Positions in messages are those of its YAML form.
 * @throws UsageError `SCENARIO_INVALID`
 */
export function scenarioFrom(input: ScenarioInput, options: LoadOptions = {}): Promise<LoadedScenario> {
  return parseScenario(stringify(input), `scenario ${input.name}`, options);
}

/** Results name the user's commands and SQL by their lines. A stored scenario keeps those of its original. */
function locateUsersTexts(scenario: Scenario, source: YamlSource): void {
  if (!existsSync(source.file) || isDeepStrictEqual(maskScenario(scenario), scenario)) return;
  if ((scenario.serviceOption ?? scenario.clientsOption ?? scenario.userOptions) === undefined)
    scenario.writtenIn ??= shownPath(source.file);
  for (const { step, path } of singleSteps(scenario.steps))
    if ('background' in step && !isOwnCommand('sql' in step ? step.sql : step.exec))
      step.at ??= `${basename(source.file)}:${source.at(path).line}`;
}

async function hasBuiltInLimit(scenario: Scenario, file: string): Promise<boolean> {
  return file === fileOfScenario(scenario.name) || (await builtInLike(scenario)) !== undefined;
}

/** Whether the rates of the load are the defaults, and no expectation counts on them, as "< 50" lost writes does. */
function mayLowerLoad({ expect }: Scenario, source: YamlSource): boolean {
  const isSet = ['writesPerSecond', 'readsPerSecond'].some((key) => source.get(['load', key]) !== undefined);
  const { clients: _clients, watchdogResets: _watchdogResets, ...ofLoad } = expect;
  // The age of a stale read is a time, but it is measured by the load's writes.
  const limits = listComparisons(ofLoad).filter((limit) => limit.isCount || limit === expect.staleReads);
  return !isSet && limits.every(({ value }) => value <= 1);
}

function listComparisons(value: unknown): Comparison[] {
  if (value instanceof Comparison) return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(listComparisons) : [];
}

/** A fault that picks sessions picks those of a service, so no write of the load has to fail. */
export function spareLoad({ expect }: Scenario): void {
  if (expect.failedWrites instanceof Comparison && !expect.failedWrites.holds(0)) delete expect.failedWrites;
}

/** The built-in scenario with that name, if it has the same steps and expectations: the user has not written those. */
async function builtInLike({ name, steps, expect }: Scenario): Promise<Scenario | undefined> {
  const file = fileOfScenario(name);
  if (file === undefined) return undefined;
  const { scenario } = await loadScenarioFile(file, { hasRun: true });
  return isDeepStrictEqual([scenario.steps, scenario.expect], [steps, expect]) ? scenario : undefined;
}

/**
 * The file of an earlier run says how its built-in scenario was fitted. That no longer holds on another stack, nor for
 * expectations that the user has edited since.
 */
async function forgetEarlierRun(scenario: Scenario, hasOtherStack: boolean): Promise<void> {
  const { departures, isWorstCase, userOptions, hasBuiltInLimit: isOurs } = scenario;
  const isFitted = (departures ?? (isWorstCase && (userOptions ?? isOurs))) !== undefined;
  const file = isFitted ? fileOfScenario(scenario.name) : undefined;
  const original = file === undefined ? undefined : await loadScenarioFile(file, { hasRun: true });
  const isUnedited = isDeepStrictEqual(original?.scenario.expect, scenario.expect);
  if (hasOtherStack) delete scenario.missingPremise;
  if (isUnedited || (!isFitted && !hasOtherStack)) return;
  delete scenario.isBuiltIn;
  delete scenario.departures;
  delete scenario.adapted;
  delete scenario.isWorstCase;
  delete scenario.hasBuiltInLimit;
}

/**
 * A stack of the user's own. Of the scenario's stack remains what is about the run: its routes, and whether the stack
 * has to be new; also its data and load, unless the stack has its own. The rest is listed with the changes.
 */
function inPlaceOf(
  { topology, routes, firstLeader, fresh, ...others }: Scenario['stack'],
  own: Scenario['stack'],
  source: YamlSource,
): Scenario['stack'] {
  // A scenario may try a part that the user's cluster does not have yet.
  const tried = own.project ? [] : (['watchdog', 'archive'] as const);
  const missing = [...DATA_KEYS, ...INSTALLED_KEYS, ...tried].filter(
    (key) => others[key] !== undefined && own[key] === undefined,
  );
  const data = Object.fromEntries(missing.map((key) => [key, others[key]]));
  const isUsed = (key: string) =>
    key in data ||
    ['routes', 'firstLeader', 'fresh', 'profile'].includes(key) ||
    (key === 'layout' && others.layout?.sites !== undefined) ||
    (key === 'topology' && topology === own.topology);
  const decides = own.project ? 'cluster' : 'configuration';
  const written = Object.entries(maskScenario({ stack: source.get(['stack']) ?? {} }).stack).filter(
    ([key]) => !isUsed(key),
  );
  const unused = written.map(([key, value]: [string, unknown]) => ({
    at: `${basename(source.file)}:${source.atKey(['stack', key]).line}`,
    was: `stack.${key}: ${JSON.stringify(value)}`,
    why: `left out: your ${decides} decides, and not the scenario`,
    kind: 'equivalent' as const,
  }));
  return {
    ...own,
    ...data,
    ...(routes ? { routes } : {}),
    ...(firstLeader === undefined ? {} : { firstLeader }),
    fresh,
    changes: [...(own.changes ?? []), ...unused],
  };
}

/** Returns the key of a typed first leader. The checks refuse any other unknown name, but would accept a key. */
function findFirstLeader(typed: string, names: NonNullable<NodeNames>, source: YamlSource): string {
  const key = findTypedKey(typed, names);
  if (key !== undefined || !Object.hasOwn(names, typed)) return key ?? typed;
  const message = describeUnknownNode(typed, Object.values(names));
  throw refusal(source.file, [{ ...source.at(['stack', 'firstLeader']), message }], INVALID);
}

/** A twin has its own names for its routes, so each route of a built-in scenario becomes the one with the same router. */
async function matchRoutes({ stack }: Scenario, builtIn: Scenario): Promise<void> {
  if (!stack.routes) return;
  const [own, written] = await Promise.all([topologyOf(stack), topologyOf(builtIn.stack)]);
  const findLike = (name: string): string | undefined =>
    Object.keys(own.routes).find((one) => own.routes[one]?.router === written.routes[name]?.router);
  stack.routes = stack.routes.map((name) => (name in own.routes ? name : (findLike(name) ?? name)));
}

/**
 * Targets that fit neither the user's cluster nor the stack of the file. A scenario that only does not fit the cluster
 * is skipped instead, so that the others go on.
 */
async function findWrongNodes(scenario: Scenario, written: Scenario['stack'], source: Places): Promise<Problem[]> {
  const check = async (stack: Scenario['stack']): Promise<Issue[]> =>
    listNodeIssues(
      { ...scenario, stack },
      { topology: await topologyOf(stack), profile: await loadProfile(stack.profile) },
    );
  const [onCluster, onWritten] = await Promise.all([check(scenario.stack), check(written)]);
  return onCluster
    .filter(({ path }) => onWritten.some((other) => isDeepStrictEqual(other.path, path)))
    .map(({ path, message }) => ({ ...source.at(path), message }));
}

/** Where the settings of a scenario stand. */
export type Places = Pick<YamlSource, 'at' | 'atKey' | 'get'>;

/** Everything that makes no sense on the stack of a scenario, with its place in the file. */
export async function problemsOnStack(
  scenario: Scenario,
  source: Places,
  checksVersions: boolean,
  awaitsCluster = false,
): Promise<Problem[]> {
  const { topology, profile } = scenario.stack;
  const unknown = [
    ...unknownName('topology', topology, await listTopologies(), source),
    ...unknownName('profile', profileName(profile), await listProfiles(), source),
  ];
  if (unknown.length > 0) return unknown;
  const context = { topology: await topologyOf(scenario.stack), profile: await loadProfile(profile), awaitsCluster };
  const issues = [...checkScenario(scenario, context), ...versionIssues(scenario, context, checksVersions)];
  issues.push(...dataIssues(scenario.stack));
  for (const { key, addOn, value } of addOnsOf(scenario.stack)) {
    const message = addOn.problem?.(context.topology, value);
    if (message) issues.push({ path: ['stack', key], message });
  }
  return locateIssues(issues, source);
}

function locateIssues(issues: readonly Issue[], source: Places): Problem[] {
  return issues.map(({ path, atKey, message }) => {
    const written = asWritten(path, source);
    return { ...(atKey ? source.atKey(written) : source.at(written)), message };
  });
}

/**
 * The path at which a setting is written in the file. The schema may have moved the setting
 * (topology/pass-through-settings.ts, inOnePlace).
 */
function asWritten(path: Path, source: Places): Path {
  const [stack, section, name] = path;
  if (stack !== 'stack' || name === undefined || source.get(path) !== undefined) return path;
  const respelled = [stack, 'settings', settingLabel(String(name))];
  if (section === 'settings' && source.get(respelled) !== undefined) return respelled;
  const patroni = ['stack', 'patroni'];
  const elsewhere =
    section === 'settings'
      ? [...patroni, patroniNameOf(String(name)) ?? '']
      : [...patroni, 'postgresql', 'parameters', name];
  return source.get(elsewhere) === undefined ? path : elsewhere;
}

function unknownName(kind: 'topology' | 'profile', name: string, known: string[], source: Places): Problem[] {
  if (known.includes(name)) return [];
  const message = `expected a ${kind} (${oneOf(known)}), got ${name}${didYouMean(name, known)}`;
  return [{ ...source.at(['stack', kind]), message }];
}
