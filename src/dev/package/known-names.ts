import { basename, join } from 'node:path';
import { FURTHER_NAMES, findFurtherPath } from '../../cluster/components/patroni/further-settings.js';
import { SETTING_NAMES, settingLabel } from '../../cluster/components/settings.js';
import { WHOLE_NAMES } from '../../commands/request/matrix-option.js';
import { packageRoot } from '../../core/paths.js';
import { scenarioFiles } from '../../scenario/file/files.js';

export const KNOWN_NAMES_FILE: string = join(packageRoot(), 'src/commands/library/known-names.ts');

/** Every spelling of a key of `set` that the types take, apart from PostgreSQL's parameters. */
export function listSettingKeys(): string[] {
  const further = FURTHER_NAMES.filter((name) => findFurtherPath(name)?.[1] !== 'parameters').flatMap((name) => [
    name,
    name.replaceAll(/_([a-z])/g, (_match, letter: string) => letter.toUpperCase()),
    findFurtherPath(name)?.join('.') ?? name,
  ]);
  return [...SETTING_NAMES, ...SETTING_NAMES.map(settingLabel), ...further, ...WHOLE_NAMES, 'config'];
}

/** The source of the types for names that are data: the built-in scenarios, and the settings. */
export function formatKnownNames(): string {
  const scenarios = [...scenarioFiles().keys()].flatMap((name) => [name, basename(name)]);
  const union = (names: string[]): string =>
    [...new Set(names)]
      .sort()
      .map((name) => `\n  | '${name}'`)
      .join('');
  return [
    '// Written by `npm run tool -- schema`.\n',
    `export type ScenarioName =${union(scenarios)};\n`,
    `export type SettingKey =${union(listSettingKeys())}\n  | \`postgresql.parameters.\${string}\`;\n`,
  ].join('\n');
}
