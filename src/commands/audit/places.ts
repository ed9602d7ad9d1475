import { fileLineOf } from '../../cluster/components/haproxy/deployment/files.js';
import { lineOfSetting, listenerOf } from '../../cluster/components/haproxy/edit-file.js';
import { usedDcsSection, valueAt } from '../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { PATRONI_IN } from '../../cluster/components/patroni/versions.js';
import { formatEdit, formatList } from '../../cluster/deployment/describe.js';
import { UNIT_PATHS, type Edit, type Setting } from '../../cluster/deployment/edit.js';
import { located } from '../../cluster/deployment/host-facts.js';
import { findLine, spellPath } from '../../cluster/components/patroni/deployment/edit.js';
import { shownPath } from '../../core/shown-path.js';
import type { ImportedStack } from '../../targets/import/import-stack.js';
import { parseProxy, pathsInStack } from './edit-stack.js';
import { labelOf, type Input } from './input.js';

export interface FileLine {
  path: string;
  line: number;
}

/** Where the user has a setting, or the nearest line that could have it: "patroni.yml:12". */
export function placeOf(input: Input, setting: Setting | Edit): string | null {
  if (setting.of === 'hand') return null;
  if (setting.of === 'unit')
    return placeOf(input, { of: 'layout', path: `nodes.${setting.node}.${UNIT_PATHS[setting.key]}` });
  if (setting.of === 'hba') return placeOf(input, { of: 'layout', path: `nodes.${setting.nodes[0]}.postgres.hba` });
  const found =
    setting.of === 'line'
      ? setting
      : input.imported
        ? inSources(input, input.imported, setting)
        : inStackFile(input, setting);
  const hosts = input.imported?.read.hosts;
  if (found && hosts) return located(`${found.path}:${found.line}`, hosts);
  return found ? `${shownPath(found.path)}:${found.line}` : null;
}

/** A setting as a noun in a sentence: "failsafe_mode". Undefined where only its line names it. */
export function nameSetting(input: Input, setting: Setting | Edit): string | undefined {
  switch (setting.of) {
    case 'dynamic':
    case 'node': {
      const path = setting.of === 'dynamic' ? spellPath(versionOf(input), setting.path) : setting.path;
      return path.join('.').replace(/^postgresql\.parameters\./, '') || undefined;
    }
    case 'proxy':
      return `HAProxy's port for ${setting.port}s`;
    case 'hba':
      return 'pg_hba';
    case 'unit':
      return setting.key === 'device' ? 'the watchdog device' : "Patroni's systemd unit";
    case 'dcs-members':
      return 'the members of the DCS';
    case 'layout':
    case 'line':
    case 'hand':
      return undefined;
  }
}

function inSources(
  input: Input,
  { read: { dynamic, nodes, haproxy }, haproxyLines, legend }: ImportedStack,
  setting: Setting,
): FileLine | undefined {
  const [first] = nodes.values();
  switch (setting.of) {
    case 'dynamic': {
      if (setting.isAsStored) return findLine(dynamic, setting.path);
      const section =
        [...nodes.values()].find(
          ({ values }) => setting.path[0] === 'postgresql' && valueAt(values, setting.path) !== undefined,
        ) ?? dynamic;
      const names = [versionOf(input), PATRONI_IN.bullseye].map((version) => spellPath(version, setting.path));
      return findLine(section, names.find((path) => valueAt(section.values, path) !== undefined) ?? setting.path);
    }
    case 'line':
      return setting;
    case 'node':
      return findLine(setting.node === undefined ? first : nodes.get(setting.node), setting.path);
    case 'dcs-members':
      return legend?.places['dcsNodes'] ?? findLine(first, [usedDcsSection(first?.values) ?? '', 'hosts']);
    case 'layout': {
      const line = haproxyLines[Number(setting.path.split('haproxy:')[1]) - 1];
      return haproxy && line !== undefined ? fileLineOf(haproxy, line) : legend?.places[setting.path];
    }
    case 'proxy': {
      const file = parseProxy(input.stack.haproxy ?? '');
      const line = file && haproxyLines[lineOfSetting(file, setting) - 1];
      return haproxy && line ? fileLineOf(haproxy, line) : undefined;
    }
  }
}

function inStackFile({ stackFile, stack }: Input, setting: Setting): FileLine | undefined {
  const yaml = stackFile && tryPyYaml(stackFile.text);
  if (!yaml) return undefined;
  const { path } = stackFile;
  const proxy = parseProxy(stack.haproxy ?? '');
  if (setting.of === 'proxy' && proxy) return { path, line: yaml.at(['haproxy']).line + lineOfSetting(proxy, setting) };
  if (setting.of === 'layout' && setting.path.startsWith('haproxy:'))
    return { path, line: yaml.at(['haproxy']).line + Number(setting.path.split(':')[1]) };
  const [part, program, host, line] = setting.of === 'layout' ? setting.path.split('.') : [];
  const index = stack.programs?.findIndex((one) => one.program === program && one.host === host) ?? -1;
  if (part === 'programs' && index >= 0)
    return { path, line: yaml.at([part, String(index), 'file']).line + Number(line) };
  const paths = pathsInStack(setting);
  return { path, line: yaml.at(paths.find((one) => valueAt(yaml.value, one) !== undefined) ?? paths[0] ?? []).line };
}

/** "`failsafe_mode: true`", with where it goes unless that is the dynamic configuration. `nodes` replace its own. */
export function describeEdit(input: Input, edit: Edit, nodes?: readonly string[]): string {
  const named = edit.of === 'dynamic' ? { ...edit, path: spellPath(versionOf(input), edit.path) } : edit;
  const proxy = input.imported?.read.haproxy;
  const port = edit.of === 'proxy' && proxy ? listenerOf(proxy, edit).port : undefined;
  return formatEdit(named, (node) => formatList((nodes ?? [node]).map((one) => labelOf(input, one))), port);
}

/** The user's version of Patroni, or else the twin's. */
export function versionOf({ stack, running }: Input): string {
  return running?.patroni ?? PATRONI_IN[stack.versions?.['patroni'] ?? stack.suite];
}
