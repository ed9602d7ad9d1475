import { basename } from 'node:path';
import { UsageError } from '../../../core/errors.js';
import { parseVariables, variablesOf } from '../../../cluster/source/env-file.js';
import {
  fillIn,
  maskPlaceholders,
  placeholderIn,
  refuseStatements,
  unmask,
} from '../../../cluster/source/placeholders.js';
import { DCS_UNIT_OPTION } from '../../../cluster/source/facts.js';
import { refuseScript } from '../../../cluster/source/foreign-files.js';
import { locateLine, type Launch, type SourceFile } from '../../../cluster/source/source.js';
import { isUnit, parseUnit, readEnvironmentFiles, readUnitCommand, splitWords } from '../../systemd-unit.js';
import type { Change } from '../../../cluster/topology/changes.js';
import {
  flagOf,
  intendedFlag,
  isWhole,
  parseEtcdYaml,
  settingOf,
  type EtcdSetting,
} from '../../../cluster/topology/programs/etcd/file.js';
import { findValueType } from '../../../cluster/topology/programs/etcd/value-types.js';
import { isEtcdVariable, parseFlags, pickVariables } from './command-line.js';

/** A setting as the user has it, with its secrets. */
export interface Written extends EtcdSetting {
  path: string;
}

/** All settings that one member of etcd gets. */
export type EtcdSource = readonly Written[];

interface ParsedLaunch {
  /** Empty where the settings are in a file that was not given. */
  settings: EtcdSource;
  differences: Change[];
}

const OWN_KEY = /^(initial-|(listen|advertise)-\w+-urls$|data-dir$|heartbeat-interval$|election-timeout$)/;
export const TIMERS = ['heartbeat-interval', 'election-timeout'];
const INVALID = { code: 'IMPORT_ETCD' };
/** In place of an unknown value, where the default could cause a warning. */
const SAFE_VALUES: Readonly<Record<string, string | boolean>> = {
  'initial-cluster-state': 'existing',
  'auto-compaction-retention': '1',
  'enable-v2': true,
  'enable-grpc-gateway': true,
  'auto-tls': true,
  'peer-auto-tls': true,
};
export const MONITORING = /^(log-|logger$|debug$|metrics$|enable-pprof$)|log-rotation|tracing|warning-/;

/** "etcd1.yml:4" */
export function placeOf({ path, line }: Pick<Written, 'path' | 'line'>): string {
  return `${/^[^/]*:/.test(path) ? path : basename(path)}:${line}`;
}

export function sortFiles(files: readonly SourceFile[]): Record<'units' | 'variables' | 'yaml', SourceFile[]> {
  const others = files.filter(({ text }) => !isUnit(text));
  const variables = others.filter(({ text }) => /^[ \t]*(export\s+)?(ETCD_\w+|DAEMON_ARGS)[ \t]*=/m.test(text));
  return {
    units: files.filter((one) => !others.includes(one)),
    variables,
    yaml: others.filter((one) => !variables.includes(one)),
  };
}

const parsedLaunches = new WeakMap<Launch, ParsedLaunch>();

/** Returns the settings of a launch. With a YAML file, etcd ignores its flags and variables. @throws UsageError */
export async function parseEtcdLaunch(launch: Launch): Promise<ParsedLaunch> {
  const known = parsedLaunches.get(launch);
  if (known) return known;
  const started = await readCommand(launch);
  const named = settingOf(started.settings, 'config-file');
  const [first = { path: launch.host?.name ?? '', text: '' }] = launch.files;
  const [found] = named && launch.host ? await launch.fileSystem.find(String(named.value), first) : [];
  const yaml = found ?? (named || !isWhole(started.settings) ? sortFiles(launch.files).yaml[0] : undefined);
  const { settings, differences } = yaml ? { settings: parseYaml(yaml, launch), differences: [] } : started;
  const isUnread = !yaml && (named !== undefined || settings.length === 0);
  const partial = launch.files.find((file) => dropUnknownLines(file).text !== file.text);
  if (isUnread || partial)
    differences.push({
      at: placeOf(named ?? { path: first.path, line: 1 }),
      was: "etcd's settings",
      why: partial
        ? 'left out: a line whose text is not known'
        : `left out: the file that it ${named ? 'names' : 'starts etcd with'} was not given`,
      ...{ kind: 'unread', affects: 'dcs', name: 'etcd-settings', option: '--etcd FILE' },
    });
  const [any] = settings;
  // A container's start was read to its end, so no file that we lack can have the addresses.
  if (launch.compose && any && !yaml && !isUnread && !isWhole(settings))
    differences.push({
      at: placeOf(any),
      was: "etcd's addresses",
      why: 'assumed: something that your files do not show gives etcd its addresses. Without any, etcd listens only on localhost',
      ...{ kind: 'assumed', affects: 'dcs', name: 'etcd-addresses' },
    });
  const parsed = {
    settings: isUnread ? [] : settings.flatMap((one) => replaceUnknown(one, launch, differences)),
    differences,
  };
  parsedLaunches.set(launch, parsed);
  return parsed;
}

function dropUnknownLines(file: SourceFile): SourceFile {
  return file.renderedBy ? { ...file, text: file.text.replaceAll(/^\{\{.*/gm, '') } : file;
}

/** Returns the flags and variables. Beside loose files, `env` only fills placeholders, unless a unit asks for a file. */
async function readCommand({ files, host, args, env, fileSystem }: Launch): Promise<ParsedLaunch> {
  const { units, variables } = sortFiles(files);
  const [unit, placeholders] = [parseUnit(units), variablesOf(env)];
  const reader = unit.some(({ key }) => key === 'EnvironmentFile') ? 'systemd' : undefined;
  const named = host ? await readEnvironmentFiles(unit, fileSystem) : [];
  const ofFiles =
    named.length > 0 ? named : variables.flatMap((file) => parseVariables(dropUnknownLines(file), reader));
  const takesEnv = files.length === 0 || (reader !== undefined && variables.length === 0);
  const entries = [
    ...env.filter((one) => host ?? (takesEnv && isEtcdVariable(one))),
    ...ofFiles.map((one) => ({ ...one, value: fillIn(one.value, placeholders) })),
  ].map((one) => (reader ? { ...one, value: one.systemdValue ?? one.value } : one));
  const command = readUnitCommand(unit, 'etcd', entries, placeholders);
  // Debian's unit passes DAEMON_ARGS on as flags.
  const extra = command.env.findLast(({ name }) => name === 'DAEMON_ARGS');
  const isDebian = extra && !unit.some(({ key }) => key === 'ExecStart');
  const words = args ?? (isDebian ? splitWords([{ ...extra, path: extra.file, text: extra.value }]) : command.args);
  const differences = entries
    .filter((one) => !reader && one.systemdValue !== undefined && (one === extra || isEtcdVariable(one)))
    .map(({ name, file, line }): Change => ({
      at: placeOf({ path: file, line }),
      was: name,
      why: 'assumed: a shell or Compose reads this file; systemd would keep a comment or a variable as part of the value',
      ...{ kind: 'assumed', affects: 'dcs', name, option: DCS_UNIT_OPTION },
    }));
  return { settings: words ? [...pickVariables(command.env), ...parseFlags(words)] : [], differences };
}

/** @throws UsageError for another kind of file, and for a timer that is no number. */
function parseYaml(file: SourceFile, { env }: Launch): Written[] {
  const { path, text, renderedBy } = dropUnknownLines(file);
  refuseScript(text, path, "etcd's YAML file", INVALID.code);
  if (!renderedBy) refuseStatements(text, path, INVALID.code);
  const parsed = parseEtcdYaml(path, maskPlaceholders(fillIn(text, variablesOf(env))));
  const settings = parsed.map((one) => ({
    ...one,
    value: readAsGo({ ...one, value: unmask(one.value) }),
    ...locateLine(file, one.line),
  }));
  if (!settings.some((one) => OWN_KEY.test(intendedFlag(one) ?? '')))
    throw new UsageError(
      `${path}:1:1: expected etcd's YAML file, with a key such as initial-cluster, got none`,
      INVALID,
    );
  for (const { name, value, ...at } of TIMERS.flatMap((flag) => settingOf(settings, flag) ?? [])) {
    const placeholder = placeholderIn(String(value));
    if (Number.isInteger(value) || (placeholder && renderedBy)) continue;
    const expected = placeholder
      ? `a value for ${name}, got the placeholder ${placeholder}: fill in the variable, here or with --env-file`
      : `milliseconds without a unit or quotes for ${name}`;
    throw new UsageError(`${at.path}:${at.line}:1: expected ${expected}`, {
      ...INVALID,
      advises: placeholder ? ['--env-file'] : [],
    });
  }
  return settings;
}

/** Go's YAML has `y`, `n` and `1e4`, which are texts to the parser of Patroni's files. */
function readAsGo(setting: EtcdSetting): unknown {
  const { value } = setting;
  const type = findValueType(flagOf(setting) ?? '')?.inYaml;
  if (type === undefined || type === 'a quoted string' || typeof value !== 'string') return value;
  return /^[yn]$/i.test(value) ? /y/i.test(value) : /^[\d.]+e\d+$/i.test(value) ? Number(value) : value;
}

/**
 * Returns the option that gives a placeholder's value. No variable can give Swarm's `{{.Task.Slot}}`, systemd's `%H` or
 * what a container's script computes, but a member's own file can.
 */
export function askForValue(placeholder: string, { compose }: Launch): string {
  const name = /^(?:\$\{?|\{\{ *\.?(?=\w+ *\}\})|__)(\w+)/.exec(placeholder)?.[1];
  const isVariable = name !== undefined && (compose?.takesVariable?.(name) ?? true);
  return isVariable ? '--env-file FILE' : '--etcd FILE for each member';
}

/** Replaces a placeholder whose value etcd would check. Names, paths and addresses get stand-ins later. */
function replaceUnknown(setting: Written, launch: Launch, differences: Change[]): Written[] {
  const flag = flagOf(setting) ?? '';
  const placeholder = placeholderIn(String(setting.value));
  if (placeholder === undefined || (setting.way !== 'argument' && !findValueType(flag)?.pattern)) return [setting];
  const value = SAFE_VALUES[flag];
  differences.push({
    at: placeOf(setting),
    was: setting.name || 'an argument',
    why: `assumed: ${value ?? "etcd's default"}, since its value is not known`,
    ...(MONITORING.test(flag)
      ? { kind: 'monitoring' }
      : { kind: 'assumed', affects: 'dcs', name: flag || 'etcd-arguments', option: askForValue(placeholder, launch) }),
  });
  return value === undefined ? [] : [{ ...setting, value }];
}
