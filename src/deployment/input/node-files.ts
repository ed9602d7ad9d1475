import { pathOfVariable } from '../../cluster/components/patroni/node-config.js';
import { sectionOf } from '../../cluster/components/patroni/values.js';
import type { EnvEntry } from '../../cluster/source/env-file.js';
import type { Input } from './input.js';
import { findLine } from '../programs/patroni/edit.js';

/** Where a node's configuration stands: in its YAML files, or in variables. */

export function listVariables({ imported }: Input, node: string): readonly EnvEntry[] {
  return imported?.deployment.nodes.network.machines.find((one) => one.node === node)?.launch?.env ?? [];
}

/** The YAML files from which a node has a setting. An env file is never one of them. */
export function filesOf(input: Input, node: string): string[] {
  const section = input.imported?.deployment.nodes.files.get(node);
  const below = (value: unknown, path: string[]): string[][] => [
    path,
    ...Object.entries(sectionOf(value)).flatMap(([key, one]) => below(one, [...path, key])),
  ];
  const paths = new Set(below(section?.values, []).flatMap((path) => findLine(section, path)?.path ?? []));
  return [...paths].filter((path) => !listVariables(input, node).some(({ file }) => file === path)).toSorted();
}

/** The variable that gives a node this setting, over any file. */
export function variableFor(input: Input, node: string, path: readonly string[]): string | undefined {
  const place = findLine(input.imported?.deployment.nodes.files.get(node), path);
  const names = listVariables(input, node).flatMap(({ file, name }) => (file === place?.path ? name : []));
  const own = names.find((name) => pathOfVariable(name)?.join('.') === path.join('.'));
  // A Compose file can hold both variables and a whole configuration file.
  const { launch } = input.imported?.deployment.nodes.network.machines.find((one) => one.node === node) ?? {};
  const isOfFile = names.length === 0 || launch?.files.some((file) => file.path === place?.path);
  return own ?? (isOfFile ? undefined : 'PATRONI_CONFIGURATION');
}
