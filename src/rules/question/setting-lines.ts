import { LOGGED_SETTINGS, type LoggedSetting } from '../../cluster/components/logged-settings.js';
import { patroniSettingOf } from '../../cluster/components/patroni/dynamic-settings.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../cluster/components/patroni/values.js';
import type { Setting } from '../../cluster/source/edit.js';
import type { Input } from '../../deployment/input/input.js';
import { placeOf } from '../../deployment/input/places.js';

/** For each limit and timer that a log line can be about, the lines of the user's files that give it its value. */
export function listSettingLines(input: Input): Record<string, string[]> {
  const all = LOGGED_SETTINGS.map((setting): [string, string[]] => [setting.name, listLines(input, setting)]);
  return Object.fromEntries(all.filter(([, lines]) => lines.length > 0));
}

function listLines(input: Input, { name, program }: LoggedSetting): string[] {
  if (!input.imported) return [];
  const { stack, imported } = input;
  const path = program === 'patroni' ? [name] : ['postgresql', 'parameters', name];
  const row = patroniSettingOf(name);
  const chosen =
    program === 'patroni' ? ((row && stack.settings[row]) ?? stack.patroni?.[name]) : stack.postgresql?.[name];
  // An option such as --set overrules the files, and so does a DCS that has another value.
  const isInForce = (value: unknown): boolean =>
    value !== undefined && (chosen === undefined || scalarText(chosen) === scalarText(value));
  const { patroni, nodes } = imported.deployment;
  const dynamic: Setting[] = isInForce(valueAt(patroni.dynamic?.values, path)) ? [{ of: 'dynamic', path }] : [];
  const below = ['bootstrap', 'dcs', ...path];
  const initial = [...(patroni.bootstrapConfigs ? nodes.files : [])]
    .filter(([, { values }]) => isInForce(valueAt(values, below)))
    .map(([node]): Setting => ({ of: 'node', node, path: below }));
  return [...new Set([...dynamic, ...initial].flatMap((setting) => placeOf(input, setting) ?? []))];
}
