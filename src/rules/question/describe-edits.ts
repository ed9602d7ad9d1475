import { describePort, isOfServers, listenerOf } from '../../cluster/components/haproxy/edit-file.js';
import { pathOfVariable, valueAt } from '../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { pathsInStack } from '../../deployment/input/edit-stack.js';
import type { Edit } from '../../cluster/source/edit.js';
import { findDeployment, type Input } from '../../deployment/input/input.js';
import { listBootstrapLines, listLines } from '../../deployment/input/list-lines.js';
import { describeChanges, describeEdit } from '../../deployment/input/places.js';
import { findInstances } from '../../deployment/programs/haproxy/load.js';
import { formatList, sentence } from '../../core/words.js';
import { dropLine } from './blamed-lines.js';

type DynamicEdit = Edit & { of: 'dynamic' };
type ProxyEdit = Edit & { of: 'proxy' };

/** Returns one imperative sentence for the edits of each place, with its files. `blamed` are the lines of the cause. */
export function describeEdits(edits: readonly Edit[], blamed: readonly string[], input: Input): string[] {
  const isDynamic = (edit: Edit): edit is DynamicEdit => edit.of === 'dynamic' && edit.path[0] !== 'pause';
  const ofDynamic = [...Map.groupBy(edits.filter(isDynamic), (edit) => describeDynamicPlace(edit, input))].map(
    ([place, same]) =>
      `Set ${formatList(same.map((one) => describeEdit(input, { ...one, path: findPath(one, input).slice(-1) })))} ${place}.`,
  );
  const others = Map.groupBy(
    edits.filter((edit) => !isDynamic(edit)),
    nameGroup,
  );
  // Of several steps by hand, each names its own node.
  const ofHand = edits.length === 1 ? blamed : [];
  const ofOthers = [...others.values()].flatMap((same) => {
    const [first] = same;
    if (!first) return [];
    const lines = first.of === 'hand' ? ofHand : same.flatMap((edit) => listLines(input, edit));
    const ofVariables = describeVariables(same, lines, input);
    if (ofVariables) return ofVariables;
    const change =
      (first.of === 'proxy' && describeServers(first, same, input)) ||
      chooseVerb(first) + formatList(describeChanges(input, same));
    // A stack file has other keys than the files of the nodes.
    if (!input.imported && input.stackFile && /^(node|hba|unit)$/.test(first.of))
      return sentence(`${change} in your cluster's own files, and import them again`);
    return sentence(lines.length > 0 ? `${change} (${formatList(lines)})` : change);
  });
  return [...ofDynamic, ...ofOthers];
}

/** Edits with the same name share a sentence. */
function nameGroup(edit: Edit): string {
  if (edit.of === 'hand') return edit.value;
  if (edit.of !== 'proxy') return [edit.of, 'path' in edit ? edit.path : ''].join();
  const { port, side, hosts, option, value } = edit;
  return [port, side, hosts, isOfServers(option) ? 'servers' : option + value].join();
}

/** Nodes of a Compose project that share a file cannot have different values in it. Patroni's variables can. */
function describeVariables(same: readonly Edit[], lines: readonly string[], input: Input): string | undefined {
  const machines = input.imported?.deployment.nodes.network.machines ?? [];
  const settings = same.flatMap((edit) => {
    if (edit.of !== 'node' || typeof edit.value !== 'string') return [];
    const variable = `PATRONI_${edit.path.join('_').toUpperCase()}`;
    const { compose, files: [file] = [] } = machines.find(({ node }) => node === edit.node)?.launch ?? {};
    const isShared = machines.filter(({ launch }) => file && launch?.files[0]?.path === file.path).length > 1;
    const isOwn = edit.path.at(-1) === 'connect_address' && pathOfVariable(variable);
    return compose && isShared && isOwn ? `\`${variable}: ${edit.value}\` for ${compose.name}` : [];
  });
  if (settings.length < same.length) return undefined;
  const place = lines.length > 0 ? ` (${formatList(lines)})` : '';
  return `The nodes share one file${place}, so set these in the \`environment\` of their services, and recreate the containers: ${formatList(settings)}.`;
}

/** An option on a `server` line wins over any `default-server`, so the user cannot put it in the wrong place. */
function describeServers(first: ProxyEdit, same: readonly Edit[], input: Input): string | undefined {
  const [proxy] = findInstances(findDeployment(input).haproxy, first);
  if (!proxy || !input.imported) return undefined;
  const { port, servers } = listenerOf(proxy.config.file, first);
  const section = `HAProxy's ${describePort(first, port)}`;
  if (first.option === 'server') {
    const line = `\`server ${first.value}\``;
    return (first.index ?? Infinity) < servers.length
      ? `In ${section}, change this server to ${line}`
      : `Add ${line} to ${section}`;
  }
  if (!isOfServers(first.option)) return undefined;
  const options = same.flatMap((edit) => (edit.of === 'proxy' ? `${edit.option} ${edit.value}` : []));
  return `Give each server of ${section} \`${options.join(' ')}\``;
}

function chooseVerb(edit: Edit): string {
  if (edit.of === 'hand') return '';
  if (edit.of === 'dynamic' || (edit.of === 'unit' && (edit.key === 'enabled' || edit.key === 'device'))) return 'Run ';
  return edit.of === 'hba' || typeof edit.value === 'object' ? 'Put ' : 'Set ';
}

/** The keys that lead to a setting. A stack file has some under other keys than Patroni. */
function findPath(edit: DynamicEdit, { imported, stackFile }: Input): readonly string[] {
  if (imported || !stackFile) return edit.path;
  const [paths, written] = [pathsInStack(edit), tryPyYaml(stackFile.text)?.value];
  const usual = edit.path[1] === 'parameters' ? paths[0] : paths.at(-1);
  return paths.find((path) => valueAt(written, path) !== undefined) ?? usual ?? edit.path;
}

/** Returns the key of a dynamic setting as the user types it, and where it goes. */
export function locateDynamic(name: string, input: Input): { key: string; place: string } {
  const edit = { of: 'dynamic', path: name.split('.'), value: 0 } as const;
  return { key: findPath(edit, input).at(-1) ?? name, place: describeDynamicPlace(edit, input) };
}

function describeDynamicPlace(edit: DynamicEdit, input: Input): string {
  const initial = listBootstrapLines(input, edit.path);
  const lines = listLines(input, edit);
  const files = lines.filter((line) => initial.includes(line)).map(dropLine);
  const elsewhere = lines.filter((line) => !initial.includes(line));
  const parents = findPath(edit, input).slice(0, -1);
  const under = parents.length > 0 ? `under ${parents.join('.')} ` : '';
  const places = [
    ...(files.length > 0 ? [`under ${['bootstrap.dcs', ...parents].join('.')} in ${formatList(files)}`] : []),
    ...(elsewhere.length > 0 ? [`${under}at ${formatList(elsewhere)}`] : []),
  ];
  return places.join(', and ') || `${under}in Patroni's dynamic configuration`;
}
