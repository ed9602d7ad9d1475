import { dirname } from 'node:path';
import { stringify } from 'yaml';
import { readUserText } from '../../core/user-text.js';
import { readYaml } from '../../core/yaml/read.js';
import { refusal, type Path, type Problem } from '../../core/yaml/source.js';
import { problemsOnStack, type Places } from './load.js';
import { scenarioSchema, type Scenario } from './schema.js';
import { upgradeStack } from './upgrade.js';
import { withDataPaths } from './data-files.js';
import { refuseOtherFile } from './other-file.js';
import { resolveFolders } from '../clients/service/options.js';
import { isVersionPath, resolveBinaries } from '../../cluster/topology/origins.js';
import type { FurtherSetting } from '../../cluster/components/patroni/further-settings.js';
import { valueAt, withValue } from '../../cluster/components/patroni/node-config.js';
import { SETTING_NAMES, settingLabel, type SettingOverrides } from '../../cluster/components/settings.js';
import { chosenSettings, contradictions } from '../../cluster/topology/replication.js';
import { listKeysAfter } from '../../cluster/components/patroni/new-keys.js';
import { findPatroniRelease } from '../../core/packages.js';
import { UsageError } from '../../core/errors.js';

const INVALID = 'STACK_INVALID';

/** Below `postgresql` a node's own value would win, so that is changed too. */
function applyFurtherSetting(stack: Scenario['stack'], { path, value }: FurtherSetting): Scenario['stack'] {
  const [section, ...below] = path;
  const shared = below[0] === 'parameters' ? ['postgresql', ...below.slice(1)] : ['patroni', ...path];
  const ofNodes = Object.keys(section === 'postgresql' ? (stack.local ?? {}) : {})
    .map((node) => ['local', node, ...below])
    .filter((own) => valueAt(stack, own) !== undefined);
  return [shared, ...ofNodes].reduce((before, own) => withValue(before, own, value) as Scenario['stack'], stack);
}

/** In synchronous mode Patroni writes its own. */
function dropStandbyNames(stack: Scenario['stack']): Scenario['stack'] {
  const { synchronous_standby_names: names, ...postgresql } = stack.postgresql ?? {};
  return names === undefined ? stack : { ...stack, postgresql };
}

/** An older Patroni would ignore such a setting, and the run would seem to have tested it. */
function refuseNewerSettings(stack: Scenario['stack'], settings: readonly FurtherSetting[]): void {
  if (stack.project || stack.patroniSource !== undefined) return;
  const release = findPatroniRelease(stack);
  const config = Object.fromEntries(settings.map(({ path, value }) => [path.join('.'), value]));
  const [key] = listKeysAfter(release, config, 'dynamic');
  if (!key) return;
  throw new UsageError(`--set: expected Patroni ${key.since} or later for ${key.path.join('.')}, got ${release}`, {
    code: 'SETTINGS_REFUSED',
    hint: `Add --versions patroni=${key.since}.`,
  });
}

/** A scenario that asks nothing of its stack. */
const ANY = { name: 'any', title: 'any', expect: { leader: 'any', writeOutage: 'any' } };
const START = { line: 1, column: 1 };
const NOWHERE: Places = { at: () => START, atKey: () => START, get: () => undefined };

/**
 * Reads a stack file: what `stack:` of a scenario has, in a file of its own. `patroni-chaos import` writes one.
 * @throws UsageError `STACK_INVALID` with all problems, one `file:line:column: expected …, got …` a line.
 */
export async function loadStackFile(path: string): Promise<Scenario['stack']> {
  return (await readStackInput(path)).stack;
}

/** As `loadStackFile`, and also returns the text, in which the rules find their lines. */
export async function readStackInput(
  path: string,
): Promise<{ stack: Scenario['stack']; stackFile: { path: string; text: string } }> {
  const text = await readUserText(path, 'a stack file');
  return { stack: { ...(await parseStack(text, path)), file: path }, stackFile: { path, text } };
}

/** Parses and checks the text of a stack file. `file` is only its name in messages. @throws as loadStackFile */
export async function parseStack(text: string, file: string): Promise<Scenario['stack']> {
  refuseOtherFile(text, file, 'a stack file', INVALID);
  const { value, source } = readYaml(text, scenarioSchema.shape.stack, {
    file,
    code: INVALID,
    isText: isVersionPath,
    upgrade: upgradeStack,
  });
  const stack = resolvePaths(value, file);
  resolveFolders(stack.clients, dirname(file));
  // Checks name the places in a scenario: stack.settings.ttl.
  const inFile = {
    at: ([, ...rest]: Path) => source.at(rest),
    atKey: ([, ...rest]: Path) => source.atKey(rest),
    get: ([, ...rest]: Path) => source.get(rest),
  };
  const problems = await problemsOf(stack, inFile);
  if (problems.length > 0) throw refusal(file, problems, INVALID);
  return stack;
}

/** As `parseStack`, for a stack given as an object. Only a bad one is written as YAML, for the positions. */
export async function stackFrom(written: object, file: string): Promise<Scenario['stack']> {
  const { data } = scenarioSchema.shape.stack.safeParse(withoutUndefined(written));
  const stack = data && resolvePaths(data, file);
  if (stack && (await problemsOf(stack, NOWHERE)).length === 0) return stack;
  return parseStack(stringify(written), file);
}

interface SetOption {
  settings?: SettingOverrides | undefined;
  furtherSettings?: readonly FurtherSetting[] | undefined;
}

/**
 * Returns the stack of a scenario with the settings of `--set`.
 * @throws UsageError `SETTINGS_REFUSED` if the scenario could not run with them.
 */
export async function applySettings(
  scenario: Scenario,
  { settings = {}, furtherSettings = [] }: SetOption,
  checksVersions: boolean,
): Promise<Scenario['stack']> {
  if (Object.keys(settings).length + furtherSettings.length === 0) return scenario.stack;
  const { replication, ...withoutMode } = scenario.stack;
  const withTable =
    contradictions({ replication, settings }).length === 0
      ? { ...scenario.stack, settings: { ...scenario.stack.settings, ...settings } }
      : { ...withoutMode, settings: { ...chosenSettings(scenario.stack), ...settings } };
  const stack = furtherSettings.reduce(
    applyFurtherSetting,
    settings.synchronousMode ? dropStandbyNames(withTable) : withTable,
  );
  refuseNewerSettings(stack, furtherSettings);
  const problems = await problemsOnStack({ ...scenario, stack }, NOWHERE, checksVersions);
  if (problems.length === 0) return stack;
  const names = new RegExp(`\\b(?:${SETTING_NAMES.join('|')})\\b`, 'g');
  const lines = problems.map(({ message }) => `--set: ${message.replaceAll(names, settingLabel)}`);
  const hint = 'You can change several settings at once: --set ttl=20,loop_wait=2,retry_timeout=6';
  throw new UsageError(lines.join('\n'), { code: 'SETTINGS_REFUSED', hint });
}

/** A scenario that asks nothing of this stack. */
export function makeBareScenario(stack: Scenario['stack']): Scenario {
  return { ...scenarioSchema.parse(ANY), stack };
}

function resolvePaths(stack: Scenario['stack'], file: string): Scenario['stack'] {
  return resolveBinaries(withDataPaths(stack, dirname(file)), dirname(file));
}

function problemsOf(stack: Scenario['stack'], places: Places): Promise<Problem[]> {
  return problemsOnStack(makeBareScenario(stack), places, true);
}

/** A copy without the keys that YAML would leave out. JSON would lose an infinite number. */
function withoutUndefined(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutUndefined);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).filter(([, child]) => child !== undefined);
  return Object.fromEntries(entries.map(([key, child]) => [key, withoutUndefined(child)]));
}
