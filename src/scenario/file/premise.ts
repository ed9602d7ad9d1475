import { isDeepStrictEqual } from 'node:util';
import { settingLabel, SETTING_NAMES, type TableSettings } from '../../cluster/components/settings.js';
import { SETTINGS, type Setting, type SettingName } from '../../cluster/components/settings-table.js';
import { membersAt } from '../../cluster/components/sites.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { loadTopology, topologyOf, usesSetting } from '../../cluster/topology/topology.js';
import { NotPossibleError } from '../../core/errors.js';
import { listSites, spansSites } from '../../cluster/topology/layout-sites.js';
import { hitsSite } from '../faults/target-schema.js';
import { hasService } from '../clients/service/options.js';
import type { Case } from './departures.js';
import { DEFAULT_PROFILE, DEFAULT_TOPOLOGY, type Scenario } from './schema.js';

/** The premise of a built-in scenario is all that its stack has beyond the default one, except for timers. */

/** The keys of a stack that hold configuration as Patroni and PostgreSQL spell it. */
const SECTIONS = ['patroni', 'postgresql', 'local', 'tags'] as const;

/** Returns why the user's cluster is not one that the scenario is about; undefined if it is. */
export async function findMissingPremise(found: Case, builtIn: Scenario): Promise<string | undefined> {
  const { stack, clients } = found.scenario;
  // `--set` alone varies our own stack on purpose. A run with a service asks about the service, on any cluster.
  if ((stack.file ?? stack.project) === undefined || hasService(clients)) return undefined;
  // It keeps `acceptance` only on a cluster that has all it needs (rules/question/fit-failure.ts).
  if (found.scenario.acceptance) return undefined;
  const missing = [
    ...(await listMissingPrograms(found, builtIn)),
    ...(await listMissingSettings(found, builtIn)),
    ...(found.faults.some(hitsSite) && !spansSites(listSites(stack.layout)) ? ['nodes in several sites'] : []),
    ...(builtIn.needsRewindUser && !hasRewindUser(stack) ? ['a separate user for pg_rewind'] : []),
    // Only the settings of the table are read from a running cluster.
    ...(stack.project ? [] : SECTIONS.flatMap((key) => listMissingValues(builtIn.stack[key], stack[key], []))),
  ];
  if (missing.length === 0) return undefined;
  const yours = stack.project ? 'your cluster' : 'your configuration';
  return `the scenario is about a cluster with ${missing.join(' and ')}, which ${yours} does not have`;
}

/** @throws NotPossibleError if the user's cluster lacks the scenario's premise. */
export function requirePremise({ missingPremise }: Scenario): void {
  if (missingPremise !== undefined) throw new NotPossibleError(missingPremise);
}

/** Where the files name no accounts, a test cluster has its own. */
function hasRewindUser({ project, layout }: Scenario['stack']): boolean {
  const accounts = Object.values(layout?.nodes ?? {}).flatMap(({ postgres }) => postgres?.accounts ?? []);
  return !project && accounts.every(({ rewind }) => rewind?.user === 'rewinder');
}

async function listMissingPrograms({ scenario, services }: Case, { stack }: Scenario): Promise<string[]> {
  const [written, usual] = await Promise.all([topologyOf(stack), loadTopology(DEFAULT_TOPOLOGY)]);
  const known = new Set<string>([...usual.services, ...services].map(({ role }) => role));
  // Of a topology with many routes, a scenario needs only the programs of its own, which the twin was found to have.
  const needed = stack.routes && !scenario.stack.project ? [] : written.services;
  const missing: string[] = [...new Set(needed.map(({ role }) => role))].filter((role) => !known.has(role));
  if (stack.nodes !== undefined && stack.nodes !== membersAt(services).length) missing.push(`${stack.nodes} nodes`);
  return missing;
}

async function listMissingSettings({ scenario: { stack }, own, written }: Case, builtIn: Scenario): Promise<string[]> {
  const usual: Partial<TableSettings> = await loadProfile(DEFAULT_PROFILE);
  const ofProfile: Partial<TableSettings> = await loadProfile(builtIn.stack.profile);
  const topology = await topologyOf(stack);
  const isMissing = (name: SettingName): boolean => {
    const setting: Setting = SETTINGS[name];
    const wanted = written[name];
    if (wanted === (usual[name] ?? setting.defaultValue) || isTuning(setting, wanted)) return false;
    // A profile's way to set up the proxy is one of several, and no scenario is about it.
    const isMootOutsidePatroni = stack.project || !usesSetting(topology, name) || wanted === ofProfile[name];
    if (setting.component !== 'patroni' && isMootOutsidePatroni) return false;
    // Quorum commit is a synchronous mode too.
    return wanted === true ? !own[name] : wanted !== own[name];
  };
  return SETTING_NAMES.filter(isMissing).map((name) => `${settingLabel(name)}: ${JSON.stringify(written[name])}`);
}

/** Timers and counts of checks only decide how soon things happen. A time of 0 turns something off. */
function isTuning({ unit, component }: Setting, value: unknown): boolean {
  if (unit === 'count') return component !== 'patroni';
  return ['s', 'ms', 'haproxy-time'].includes(unit) && value !== 0;
}

function listMissingValues(wanted: unknown, own: unknown, path: readonly string[]): string[] {
  if (wanted === undefined || wanted === null || isDeepStrictEqual(wanted, own)) return [];
  if (typeof wanted !== 'object' || Array.isArray(wanted)) return [`${path.join('.')}: ${JSON.stringify(wanted)}`];
  const section: object = typeof own === 'object' && own !== null ? own : {};
  return Object.entries(wanted).flatMap(([key, value]) =>
    listMissingValues(value, Reflect.get(section, key), [...path, key]),
  );
}
