import { lineOfSetting } from '../components/haproxy/edit-file.js';
import { DCS_SECTIONS, valueAt } from '../components/patroni/node-config.js';
import { tryPyYaml } from '../components/patroni/pyyaml.js';
import { shownPath } from '../core/shown-path.js';
import type { ImportedStack } from '../import/import-stack.js';
import type { Section } from '../import/section.js';
import type { Edit, Setting } from '../rules/edit.js';
import { parseProxy, pathsInStack } from './edit-stack.js';
import { labelOf, type Input } from './input.js';

export interface FileLine {
  path: string;
  line: number;
}

/** Where the user has a setting, or the nearest line that could have it: "patroni.yml:12". */
export function placeOf(input: Input, setting: Setting | Edit): string | null {
  if (setting.of === 'hand') return null;
  if (setting.of === 'hba') return placeOf(input, { of: 'layout', path: `nodes.${setting.nodes[0]}.postgres.hba.0` });
  const found = input.imported ? inSources(input, input.imported, setting) : inStackFile(input, setting);
  return found ? `${shownPath(found.path)}:${found.line}` : null;
}

/** Undefined for what a running cluster has answered. */
export function lineIn(section: Section | undefined, path: readonly string[]): FileLine | undefined {
  const [, file, line] = /^(.*):(\d+):\d+$/.exec(section?.place(...path).exact ?? '') ?? [];
  return file === undefined ? undefined : { path: file, line: Number(line) };
}

/** The files whose own value overrules a key of the dynamic configuration. */
export function overriding(nodes: Iterable<Section>, path: readonly string[]): Section[] {
  return [...nodes].filter(({ values }) => path[0] === 'postgresql' && valueAt(values, path) !== undefined);
}

function inSources(
  { stack, haproxyPath }: Input,
  { read: { dynamic, nodes }, haproxyLines, legend }: ImportedStack,
  setting: Setting,
): FileLine | undefined {
  const [first] = nodes.values();
  switch (setting.of) {
    case 'dynamic':
      return lineIn(overriding(nodes.values(), setting.path)[0] ?? dynamic, setting.path);
    case 'node':
      return lineIn(setting.node === undefined ? first : nodes.get(setting.node), setting.path);
    case 'dcs-members':
      return lineIn(first, [DCS_SECTIONS.find((name) => first?.keys.includes(name)) ?? '', 'hosts']);
    case 'layout': {
      const line = haproxyLines[Number(setting.path.split('haproxy:')[1]) - 1];
      return haproxyPath === undefined || line === undefined
        ? legend?.places[setting.path]
        : { path: haproxyPath, line };
    }
    case 'proxy': {
      const file = parseProxy(stack.haproxy ?? '');
      const line = file && haproxyLines[lineOfSetting(file, setting) - 1];
      return haproxyPath === undefined || line === undefined ? undefined : { path: haproxyPath, line };
    }
  }
}

function inStackFile({ stackFile, stack }: Input, setting: Setting): FileLine | undefined {
  const yaml = stackFile && tryPyYaml(stackFile.text);
  if (!yaml) return undefined;
  const { path } = stackFile;
  const proxy = parseProxy(stack.haproxy ?? '');
  if (setting.of === 'proxy' && proxy) return { path, line: yaml.at(['haproxy']).line + lineOfSetting(proxy, setting) };
  const paths = pathsInStack(setting);
  return { path, line: yaml.at(paths.find((one) => valueAt(yaml.value, one) !== undefined) ?? paths[0] ?? []).line };
}

/** "`failsafe_mode: true`", with where it goes unless that is the dynamic configuration. */
export function describeEdit(input: Input, edit: Edit): string {
  switch (edit.of) {
    case 'dynamic':
      return `\`${edit.path.join('.')}: ${edit.value}\``;
    case 'node':
      return `\`${edit.path.join('.')}: ${edit.value}\` on ${edit.node === undefined ? 'every node' : labelOf(input, edit.node)}`;
    case 'hba':
      return `\`${edit.value}\` at the top of pg_hba`;
    case 'hand':
      return edit.value;
    case 'proxy':
      return `\`${edit.option === 'check' ? 'option httpchk' : `default-server ${edit.option}`} ${edit.value}\` on HAProxy's port for ${edit.port}s`;
  }
}
