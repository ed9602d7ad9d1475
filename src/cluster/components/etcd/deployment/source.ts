import { basename } from 'node:path';
import type { Change } from '../../../topology/changes.js';
import {
  flagOf,
  intendedFlag,
  isWhole,
  parseEtcdYaml,
  settingOf,
  type EtcdSetting,
} from '../../../topology/programs/etcd/file.js';
import { UsageError } from '../../../../core/errors.js';
import { readUserText } from '../../../../core/user-text.js';
import { parseEnvFile, variablesOf, variablesOfHosts, type EnvEntry } from '../../../deployment/env-file.js';
import { fillIn, maskPlaceholders, placeholderIn, refuseStatements, unmask, type Variables } from '../../../deployment/placeholders.js';
import { isUnit, parseUnit, variablesIn } from './command-line.js';

/** A setting as the user has it, with its secrets. */
export interface Written extends EtcdSetting {
  path: string;
}

/** All that one member of etcd gets. It has at least one setting. */
export type EtcdSource = readonly Written[];

type Text = { path: string; text: string };

const OWN_KEY = /^(initial-|(listen|advertise)-\w+-urls$|data-dir$|heartbeat-interval$|election-timeout$)/;
export const TIMERS = ['heartbeat-interval', 'election-timeout'];
const INVALID = { code: 'IMPORT_ETCD' };

/** "etcd1.yml:4" */
export function placeOf({ path, line }: Pick<Written, 'path' | 'line'>): string {
  return `${/^[^/]*:/.test(path) ? path : basename(path)}:${line}`;
}

/**
 * The YAML file of `etcd --config-file`.
 * @throws UsageError for another kind of file, and for a timer with which etcd does not start.
 */
export function parseYamlSource({ path, text }: Text, variables: Variables = {}): EtcdSource {
  refuseStatements(text, path, INVALID.code);
  const parsed = parseEtcdYaml(path, maskPlaceholders(fillIn(text, variables)));
  const settings = parsed.map((one) => ({ ...one, value: unmask(one.value), path }));
  if (!settings.some((one) => OWN_KEY.test(intendedFlag(one) ?? '')))
    throw new UsageError(
      `${path}:1:1: expected etcd's YAML file, with a key such as initial-cluster, got none`,
      INVALID,
    );
  for (const { name, value, line } of TIMERS.flatMap((flag) => settingOf(settings, flag) ?? [])) {
    if (Number.isInteger(value)) continue;
    const placeholder = placeholderIn(String(value));
    const expected = placeholder
      ? `a value for ${name}, got the placeholder ${placeholder}: fill in the variable, here or with --env-file`
      : `milliseconds without a unit or quotes for ${name}`;
    throw new UsageError(`${path}:${line}:1: expected ${expected}`, INVALID);
  }
  return settings;
}

/**
 * The members in the files of `--etcd`, or else in the env files. A unit goes with the files of variables.
 * @throws UsageError
 */
export async function readEtcdSources(
  paths: readonly string[],
  envFiles: readonly EnvEntry[][],
  changes: Change[],
): Promise<EtcdSource[]> {
  const variables = variablesOf(envFiles.flat());
  const texts: Text[] = [];
  for (const path of new Set(paths)) texts.push({ path, text: await readUserText(path, "etcd's file") });
  const units = texts.filter(({ text }) => isUnit(text));
  const others = texts.filter((one) => !units.includes(one));
  const ofVariables = others.filter(({ text }) => /^\s*(export\s+)?(ETCD_\w+|DAEMON_ARGS)=/m.test(text));
  const ofYaml = others.filter((one) => !ofVariables.includes(one));
  const ofHosts = variablesOfHosts(
    ofYaml.map(({ path }) => path),
    envFiles,
  );
  const yaml = ofYaml.map((one, index) => parseYamlSource(one, ofHosts[index] ?? variables));
  const own = ofVariables.map(({ path, text }) =>
    parseEnvFile(text, path).map((one) => ({ ...one, value: fillIn(one.value, variables) })),
  );
  const takesEnv =
    texts.length === 0 || (others.length === 0 && units.some(({ text }) => /^\s*EnvironmentFile/m.test(text)));
  const ofEnv = membersInEnv(envFiles);
  if (!takesEnv)
    for (const { name, file, line } of new Set(ofEnv.flat()))
      if (!texts.some(({ text }) => new RegExp(`[$ {]${name}\\b`).test(text)))
        changes.push({
          at: placeOf({ path: file, line }),
          was: name,
          why: 'left out: with its own file, etcd ignores variables',
        });
  const entries = takesEnv ? ofEnv : own;
  const count = Math.max(units.length, entries.length);
  const started = Array.from({ length: count }, (_one, index): EtcdSource => {
    const [unit = units[0], ofFile = entries[0] ?? []] = [units[index], entries[index]];
    const settings = unit ? parseUnit(unit, ofFile, variables) : variablesIn(ofFile);
    const file = settings && settingOf(settings, 'config-file');
    if (settings?.length && !file) return settings;
    if (yaml.length > 0 || !(unit ?? file)) return [];
    const why = `left out: give the file that it ${settings ? 'names' : 'starts etcd with'} as --etcd FILE`;
    changes.push({
      at: placeOf(file ?? { path: unit?.path ?? '', line: 1 }),
      was: "etcd's settings",
      why,
      replaces: 'dcs',
    });
    return [];
  });
  // Beside YAML, what has no address is the rest of a unit, which etcd then ignores.
  const all = [...yaml, ...started.filter((one) => one.length > 0 && (isWhole(one) || !yaml.some(isWhole)))];
  const keyOf = (one: EtcdSource): string => JSON.stringify(one.map(({ name, value }) => [name, value]));
  return all.filter((one) => all.find((other) => keyOf(other) === keyOf(one)) === one);
}

/** Each env file that names a member or its addresses is one member, and the others hold for all. They also have variables of their own. */
function membersInEnv(envFiles: readonly EnvEntry[][]): EnvEntry[][] {
  const isOfEtcd = (entry: EnvEntry): boolean =>
    entry.name !== 'DAEMON_ARGS' && variablesIn([entry]).some((one) => intendedFlag(one));
  const files = envFiles.map((entries) => entries.filter(isOfEtcd)).filter(({ length }) => length > 0);
  const named = files.filter((entries) => {
    const settings = variablesIn(entries);
    return isWhole(settings) || settings.some((one) => ['name', 'initial-cluster'].includes(flagOf(one) ?? ''));
  });
  const whole = named.filter((entries) => isWhole(variablesIn(entries)));
  const members = whole.length > 0 ? whole : named;
  if (members.length === 0) return files.length > 0 ? [files.flat()] : [];
  return members.map((own) => files.filter((one) => one === own || !members.includes(one)).flat());
}
