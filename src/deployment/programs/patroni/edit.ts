import { UNIT_PATHS, type Edit } from '../../../cluster/source/edit.js';
import type { NodeFacts } from '../../../cluster/source/host-facts.js';
import type { LoadedDeployment } from '../../load.js';
import type { SourceLine } from '../../../cluster/source/origin.js';
import type { Section } from '../../../cluster/source/section.js';
import type { Launch, Source, SourceFile } from '../../../cluster/source/source.js';
import {
  listOf,
  patched,
  pathOfVariable,
  valueAt,
  withValue,
} from '../../../cluster/components/patroni/node-config.js';
import { mayNodeOverrule } from '../../../cluster/components/patroni/parameters.js';
import { sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import { PATRONI_IN, withNamesOf } from '../../../cluster/components/patroni/versions.js';
import { holdsDynamicConfig } from './file.js';
import { classifyFile } from '../../../cluster/components/patroni/source/node-section.js';
import { findPatroniRelease } from '../../../core/packages.js';

/** A value that an edit sets in one configuration. A list goes before the items that are there. */
export interface Assignment {
  path: readonly string[];
  value: Edit['value'];
  /** The setting's path before Patroni 3.0, which is removed. */
  old?: readonly string[] | undefined;
}

const BOOTSTRAP = ['bootstrap', 'dcs'];
const HBA = ['postgresql', 'pg_hba'];

/**
 * Returns the source with the fixes of Patroni. A node gets one more file that overrules its others, as in a
 * configuration directory. That also works where no patch can, such as behind a YAML alias or in a template.
 */
export function editPatroni(source: Source, edits: readonly Edit[], loaded: LoadedDeployment): Source {
  const { machines } = loaded.nodes.network;
  const listOwn = (node: string): Assignment[] => edits.flatMap((edit) => listAssignments(edit, node, loaded));
  const editNode = <Given extends Launch>(given: Given): Given => {
    // A machine's launch is the given one, with the files that its command line names.
    const { node, file, launch } =
      machines.find((one) => one.launch?.env === given.env && one.launch.host === given.host) ?? {};
    if (given.program !== 'patroni' || node === undefined || !file || !launch) return given;
    const withFacts = edits.reduce((before, edit) => editHostFacts(before, edit, node), given);
    const edited = { ...withFacts, ...editLaunch(launch, file, listOwn(node)) };
    const unit = launch.files.find((one) => classifyFile(one) === 'unit');
    const lines = edits.flatMap((edit) =>
      edit.of === 'unit' && edit.node === node ? `${edit.key}=${edit.value}` : [],
    );
    return unit ? { ...edited, files: [...edited.files, { ...unit, text: lines.join('\n') }] } : edited;
  };
  const { hosts, cluster } = source;
  const launches = source.launches.map(editNode);
  const edited = { ...source, launches, hosts: hosts && { ...hosts, nodes: hosts.nodes.map(editNode) } };
  const { dynamic } = loaded.patroni;
  const assignments = edits.flatMap((edit) => findDynamicAssignment(edit, loaded) ?? []);
  if (cluster) {
    const members = cluster.members.map((member, index) => {
      const { tags = {} } = member;
      return { ...member, tags: sectionOf(assign({ tags }, listOwn(`patroni${index + 1}`))['tags']) };
    });
    return { ...edited, cluster: { ...cluster, members, config: assign(cluster.config, assignments) } };
  }
  const { shown, configEdits } = loaded.parsed.patroni;
  const isOfBootstrap = !shown && configEdits.length === 0 && dynamic?.keys.length !== 0;
  if (!dynamic || isOfBootstrap || assignments.length === 0) return edited;
  return {
    ...edited,
    launches: launches.filter((one) => one.program !== 'patroni' || !holdsDynamicConfig(one)),
    dynamic: printFile(assign(dynamic.values, assignments), dynamic),
  };
}

/** Returns what an edit sets in one node's own configuration. */
export function listAssignments(edit: Edit, node: string, loaded: LoadedDeployment): Assignment[] {
  if (edit.of === 'node') return (edit.node ?? node) === node ? [{ path: edit.path, value: edit.value }] : [];
  const dynamic = findDynamicAssignment(edit, loaded);
  if (!dynamic) return edit.of === 'hba' && edit.nodes.includes(node) ? [{ path: HBA, value: [edit.value] }] : [];
  const has = (path: readonly string[]): boolean => valueAt(loaded.nodes.files.get(node)?.values, path) !== undefined;
  const { path, value, old } = dynamic;
  const initial = { path: [...BOOTSTRAP, ...path], value, old: old && [...BOOTSTRAP, ...old] };
  if (edit.of === 'hba') return has(initial.path) ? [initial] : [];
  return [...(has(BOOTSTRAP) ? [initial] : []), ...(mayNodeOverrule(path) && has(path) ? [dynamic] : [])];
}

function findDynamicAssignment(
  edit: Edit,
  { patroni, nodes: { releases, packages } }: LoadedDeployment,
): Assignment | undefined {
  if (edit.of === 'hba' && patroni.layout.nodes[edit.nodes[0] ?? '']?.postgres?.hbaFrom === 'dynamic')
    return { path: HBA, value: [edit.value] };
  if (edit.of !== 'dynamic') return undefined;
  const version = releases.patroni ?? findPatroniRelease(packages);
  return { path: spellPath(version, edit.path), value: edit.value, old: findOldPath(version, edit.path) };
}

/** Returns a path of the dynamic configuration with the name that this release of Patroni reads. */
export function spellPath(version: string, [key = '', ...below]: readonly string[]): string[] {
  return [...Object.keys(withNamesOf(version, { [key]: null })), ...below];
}

/** Returns the path that a setting had before Patroni 3.0, if this release reads another. */
export function findOldPath(version: string, path: readonly string[]): string[] | undefined {
  const old = spellPath(PATRONI_IN.bullseye, path);
  return old[0] === spellPath(version, path)[0] ? undefined : old;
}

/** Returns the line of a key, or the nearest that could have it. What a running cluster has answered has none. */
export function findLine(section: Section | undefined, path: readonly string[]): SourceLine | undefined {
  const [, file, line] = /^(.*):(\d+):\d+$/.exec(section?.place(...path).exact ?? '') ?? [];
  return file === undefined ? undefined : { path: file, line: Number(line) };
}

/** Returns the assignments as a patch of `values`, in which null removes a key. */
function buildPatch(values: Mapping, assignments: readonly Assignment[]): Mapping {
  return assignments.reduce((patch: Mapping, { path, value, old }) => {
    const whole =
      typeof value === 'object' ? [...value, ...listOf(valueAt(patch, path) ?? valueAt(values, path))] : value;
    return withValue(old && valueAt(values, old) !== undefined ? withValue(patch, old, null) : patch, path, whole);
  }, {});
}

function assign(values: Mapping, assignments: readonly Assignment[]): Mapping {
  return patched(values, buildPatch(values, assignments));
}

function editLaunch({ files, env }: Launch, section: Section, assignments: readonly Assignment[]): Partial<Launch> {
  if (assignments.length === 0) return {};
  // Once it has a file, Patroni ignores PATRONI_CONFIGURATION, and reads the other variables.
  if (!files.some((file) => classifyFile(file) === 'config'))
    return {
      files: [...files, printFile(assign(section.values, assignments), section)],
      env: env.filter(({ name }) => !name.startsWith('PATRONI_')),
    };
  const patch = buildPatch(section.values, assignments);
  return {
    files: [...files, printFile(patch, section)],
    env: env.map((entry) => {
      const value = valueAt(patch, pathOfVariable(entry.name) ?? ['']) as Edit['value'] | undefined;
      return value === undefined ? entry : { ...entry, value: String(value) };
    }),
  };
}

/** Prints values as YAML. Each line has the origin of its key or item in `section`. */
function printFile(values: Mapping, section: Section): SourceFile {
  const print = (value: unknown, path: string[]): { text: string; path: string[] }[] => {
    const indent = '  '.repeat(path.length);
    if (Array.isArray(value)) {
      const added = value.length - listOf(valueAt(section.values, path)).length;
      return value.map((item, index) => ({
        text: `${indent}- ${JSON.stringify(item)}`,
        path: [...path, String(index - added)],
      }));
    }
    return Object.entries(sectionOf(value)).flatMap(([key, own]) => {
      const below = print(own, [...path, key]);
      return [
        {
          text: `${indent}${JSON.stringify(key)}: ${below.length > 0 ? '' : JSON.stringify(own)}`,
          path: [...path, key],
        },
        ...below,
      ];
    });
  };
  const lines = print(values, []);
  const first = findLine(section, []) ?? { path: 'show-config', line: 1 };
  return {
    path: first.path,
    deployedAt: 'fixes.yml',
    text: lines.map(({ text }) => text).join('\n'),
    origins: lines.map(({ path }) => findLine(section, path) ?? first),
    // Unknown values stay unknown, whichever tool has left them.
    renderedBy: section.place().isRendered ? 'Ansible' : undefined,
  };
}

/** Makes an edit in what a host has told of a node: its unit, its watchdog device, and the pg_hba.conf in force. */
function editHostFacts<Facts extends Launch>(facts: Facts, edit: Edit, node: string): Facts {
  const { unit, watchdog, hba } = facts as Pick<NodeFacts, 'unit' | 'watchdog' | 'hba'>;
  if (edit.of === 'hba' && edit.nodes.includes(node) && hba?.[0])
    return { ...facts, hba: [{ ...hba[0], text: edit.value }, ...hba] };
  if ((edit.of !== 'unit' && edit.of !== 'node') || (edit.node ?? node) !== node) return facts;
  const [part, key = ''] = edit.of === 'unit' ? UNIT_PATHS[edit.key].split('.') : edit.path;
  // The runbook gives a device to each node whose watchdog it changes.
  if (part === 'watchdog' && watchdog?.device) return { ...facts, watchdog: { ...watchdog, device: 'usable' } };
  if (part === 'watchdog' && facts.watchdogDevice) return { ...facts, watchdogDevice: 'usable' };
  const value = typeof edit.value === 'number' ? edit.value * 1000 : edit.value;
  return part === 'unit' && unit
    ? { ...facts, unit: { ...unit, settings: { ...unit.settings, [key]: value } } }
    : facts;
}
