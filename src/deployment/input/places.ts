import { findInstances } from '../programs/haproxy/load.js';
import { locateTwinLine } from '../programs/haproxy/translate.js';
import { describePort, isSetByServers, lineOfSetting, listenerOf } from '../../cluster/components/haproxy/edit-file.js';
import { findLine, spellPath } from '../programs/patroni/edit.js';
import { usedDcsSection, valueAt } from '../../cluster/components/patroni/node-config.js';
import { mayNodeOverrule } from '../../cluster/components/patroni/parameters.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { PATRONI_IN } from '../../cluster/components/patroni/versions.js';
import { formatList } from '../../core/words.js';
import { formatEdit } from '../describe.js';
import { UNIT_PATHS, type Edit, type Setting } from '../../cluster/source/edit.js';
import { formatHostLine } from '../../cluster/source/host-facts.js';
import type { SourceLine } from '../../cluster/source/origin.js';
import { shownPath } from '../../core/shown-path.js';
import type { ImportedStack } from '../sources/import-stack.js';
import { pathsInStack } from './edit-stack.js';
import { labelOf, type Input, findDeployment } from './input.js';
import { findPatroniRelease } from '../../core/packages.js';

/** Where the user has a setting, or the nearest line that could have it: "patroni.yml:12". */
export function placeOf(input: Input, named: Setting | Edit): string | null {
  const setting = findProxyLine(input, named) ?? named;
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
  const hosts = input.imported?.source.hosts;
  if (found && hosts) return formatHostLine(found);
  return found ? `${shownPath(found.path)}:${found.line}` : null;
}

/** Returns the line of a setting of HAProxy, or the user's line for one of a proxy in the twin. */
function findProxyLine(input: Input, setting: Setting | Edit): Setting | undefined {
  if (setting.of === 'proxy') {
    const config = findInstances(findDeployment(input).haproxy, setting)[0]?.config;
    return config?.locate(lineOfSetting(config.file, setting));
  }
  const [, number, line] = (setting.of === 'layout' && /^haproxy(\d*):(\d+)$/.exec(setting.path)) || [];
  const proxy = line === undefined ? undefined : findDeployment(input).haproxy.instances[Number(number || 1) - 1];
  return proxy && locateTwinLine(proxy, Number(line));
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

function inSources(input: Input, { deployment, legend }: ImportedStack, setting: Setting): SourceLine | undefined {
  const [{ dynamic }, nodes] = [deployment.patroni, deployment.nodes.files];
  const [first] = nodes.values();
  switch (setting.of) {
    case 'dynamic': {
      if (setting.isAsStored) return findLine(dynamic, setting.path);
      const section =
        [...nodes.values()].find(
          ({ values }) => mayNodeOverrule(setting.path) && valueAt(values, setting.path) !== undefined,
        ) ?? dynamic;
      const names = [versionOf(input), PATRONI_IN.bullseye].map((version) => spellPath(version, setting.path));
      return findLine(section, names.find((path) => valueAt(section?.values, path) !== undefined) ?? setting.path);
    }
    case 'line':
      return setting;
    case 'node':
      return findLine(setting.node === undefined ? first : nodes.get(setting.node), setting.path);
    case 'dcs-members':
      return legend?.places['dcsNodes'] ?? findLine(first, [usedDcsSection(first?.values) ?? '', 'hosts']);
    case 'layout': {
      // A node without a file is a copy of the first.
      const [firstName = ''] = nodes.keys();
      const ofOriginal = setting.path.replace(/(?<=^nodes\.)[^.]+/, (node) => (nodes.has(node) ? node : firstName));
      return legend?.places[setting.path] ?? legend?.places[ofOriginal];
    }
    case 'proxy':
      return undefined;
  }
}

function inStackFile({ stackFile, stack }: Input, setting: Setting): SourceLine | undefined {
  const yaml = stackFile && tryPyYaml(stackFile.text);
  if (!yaml) return undefined;
  const { path } = stackFile;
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
  if (edit.of !== 'proxy')
    return formatEdit(named, (node) => formatList((nodes ?? [node]).map((one) => labelOf(input, one))));
  const proxies = findInstances(findDeployment(input).haproxy, edit);
  const port = input.imported && proxies[0] && listenerOf(proxies[0].config.file, edit).port;
  const names = proxies.map(
    ({ launch, host }) => launch.host?.name ?? (input.imported ? shownPath(launch.files[0]?.path ?? '') : host.value),
  );
  const change = proxies.some(({ config }) => isSetByServers(config.file, edit))
    ? `\`${edit.option} ${edit.value}\` in each \`server\` line of HAProxy's ${describePort(edit, port)}`
    : formatEdit(edit, String, port);
  return change + (edit.hosts ? ` of ${formatList(names)}` : '');
}

/** One change for each setting, with all nodes that get it: "X on db1 and db2". */
export function describeChanges(input: Input, edits: readonly Edit[]): string[] {
  const nodeOf = (edit: Edit): string | undefined => ('node' in edit ? edit.node : undefined);
  const alike = Map.groupBy(edits, (edit) => describeEdit(input, edit, nodeOf(edit) === undefined ? undefined : []));
  return [...alike.values()].flatMap((same) => {
    const nodes = same.flatMap((edit) => nodeOf(edit) ?? []);
    return same[0] ? describeEdit(input, same[0], nodes.length > 0 ? nodes : undefined) : [];
  });
}

/** The user's version of Patroni, or else the twin's. */
export function versionOf({ stack, running }: Input): string {
  return running?.patroni ?? findPatroniRelease(stack);
}
