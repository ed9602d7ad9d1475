import { UsageError } from '../../../core/errors.js';
import { nearestTo } from '../../../core/nearest-path.js';
import { readUserText } from '../../../core/user-text.js';
import { envFilesOfHosts, parseVariables, variablesOf } from '../../../cluster/source/env-file.js';
import { fillIn, maskPlaceholders, refuseStatements, unmask } from '../../../cluster/source/placeholders.js';
import type { LooseFiles } from '../../program-kind.js';
import { locateLine, type Launch, type SourceFile } from '../../../cluster/source/source.js';
import { isUnit, parseUnit, readEnvironmentFiles, readUnitCommand } from '../../systemd-unit.js';
import { parsePyYaml } from '../../../cluster/components/patroni/pyyaml.js';
import {
  entriesOf,
  overrideEntries,
  parseOverrides,
  settingOf,
  type Entry,
} from '../../../cluster/components/vip-manager/config-file.js';

/** The settings in force for one host's vip-manager, with the user's addresses and secrets. */
export interface ParsedVipManager {
  launch: Launch;
  entries: Entry[];
  /** Its settings are in a file that was not found. */
  isUnread: boolean;
}

const code = 'IMPORT_VIRTUAL_IP';

/** Returns a launch for each file of settings, with the nearest unit, or for each unit. @throws UsageError */
export async function collectVipManagers({ paths, envFiles, fileSystem }: LooseFiles): Promise<Launch[]> {
  const given = await Promise.all(
    paths.flat().map(async (path) => ({ path, text: await readUserText(path, "vip-manager's file") })),
  );
  const units = given.filter(({ text }) => isUnit(text));
  const settings = given.filter((file) => !units.includes(file));
  const [most, others] = settings.length >= units.length ? [settings, units] : [units, settings];
  const groups = most.map((file, index) => {
    const near = nearestTo(file.path, others, (one) => [one]);
    return [file, near[index] ?? near[0] ?? []].flat();
  });
  const byHost = envFilesOfHosts(groups, envFiles);
  const launches = groups.map((files, index): Launch => ({
    program: 'vip-manager',
    files,
    env: (byHost?.[index] ?? envFiles).flat(),
    fileSystem,
  }));
  for (const launch of launches)
    if ((await parseVipManager(launch)).isUnread && units.length === 0)
      throw new UsageError(
        `${launch.files[0]?.path}:1:1: expected vip-manager's file with an address as ip, got none`,
        { code },
      );
  return launches;
}

const PARSED = new WeakMap<Launch, ParsedVipManager>();

/** Parses a launch once. Older packages have variables in /etc/default/vip-manager, in place of YAML. @throws UsageError */
export async function parseVipManager(launch: Launch): Promise<ParsedVipManager> {
  const known = PARSED.get(launch);
  if (known) return known;
  const { host, env, fileSystem } = launch;
  const fill = (file: SourceFile): SourceFile => {
    if (!file.renderedBy) refuseStatements(file.text, file.path, code);
    return { ...file, text: fillIn(file.text, variablesOf(env)) };
  };
  const unit = parseUnit(launch.files.filter(({ text }) => isUnit(text)));
  const files = launch.files.filter(({ text }) => !isUnit(text)).map(fill);
  const envFiles = files.filter(({ text }) => /^[ \t]*(export\s+)?VIP_\w+=/m.test(text));
  const variables =
    envFiles.length > 0
      ? envFiles.flatMap((file) => parseVariables(file))
      : await readEnvironmentFiles(unit, fileSystem);
  const command = readUnitCommand(unit, 'vip-manager', variables, variablesOf(env));
  // The variables of loose files only fill placeholders. A variable that a unit's own file lacks is empty.
  const overrides = parseOverrides([...(host ? env : []), ...command.env], launch.args ?? command.args ?? []).filter(
    ({ value, line, path }) =>
      !(
        variables.length > 0 &&
        /^\$\{\w+\}$/.test(value) &&
        command.args?.some((one) => one.path === path && one.line === line)
      ),
  );
  const config = overrides.findLast(({ name }) => name === 'config');
  const yaml =
    files.find(({ deployedAt = '' }) => deployedAt === config?.value) ??
    files.find((file) => !envFiles.includes(file)) ??
    (config && (await fileSystem.find(config.value, launch.files[0] ?? { path: '', text: '' })).map(fill)[0]);
  const entries = overrideEntries(yaml ? parseYaml(yaml) : [], overrides);
  const names = entries.flatMap(({ name }) => settingOf(name) ?? []);
  const isUnread = (config !== undefined && !yaml) || (!names.includes('ip') && names.length < 3);
  PARSED.set(launch, { launch, entries, isUnread });
  return { launch, entries, isUnread };
}

function parseYaml(file: SourceFile): Entry[] {
  const entries = unmask(entriesOf(parsePyYaml(file.path, maskPlaceholders(file.text)))) as Entry[];
  return entries.map((entry) => ({ ...entry, ...locateLine(file, entry.line) }));
}
