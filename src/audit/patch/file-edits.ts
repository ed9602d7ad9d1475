import { isDeepStrictEqual } from 'node:util';
import { sectionsOf } from '../../cluster/components/haproxy/config-file.js';
import { parseEdited } from '../../deployment/programs/haproxy/edit.js';
import { findInstances } from '../../deployment/programs/haproxy/load.js';
import type { HaproxySource } from '../../deployment/programs/haproxy/source.js';
import { isInForce, listenerOf, withSetting } from '../../cluster/components/haproxy/edit-file.js';
import { checkOf } from '../../cluster/components/haproxy/health-check.js';
import { findConfigEdit } from '../../deployment/programs/patroni/config-edits.js';
import { findLine, listAssignments, type Assignment } from '../../deployment/programs/patroni/edit.js';
import { parse } from '../../cluster/components/patroni/source/source.js';
import { formatList } from '../../core/words.js';
import type { Edit } from '../../cluster/source/edit.js';
import { formatHostLine } from '../../cluster/source/host-facts.js';
import { UsageError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import type { ImportedStack } from '../../deployment/sources/import-stack.js';
import type { Input } from '../../deployment/input/input.js';
import { describeEdit, placeOf } from '../../deployment/input/places.js';
import { withoutYamlKey, withYamlValue } from './edit-yaml.js';
import { describeSetting, generatorOf, type Generator } from './generators.js';
import { listVariables, variableFor } from '../../deployment/input/node-files.js';
import { PatchedFiles } from './patched-files.js';

/** An edit that no patch makes at one place. */
export interface Leftover {
  edit: Edit;
  /** "db1.yml:12" */
  at?: string | null;
  why?: string;
  generator?: Generator;
  /** It is in `bootstrap.dcs`, which a running cluster ignores. */
  isInitial?: boolean;
}

/** What a change does to the user's files. */
export interface FileEdits {
  files: PatchedFiles;
  left: Leftover[];
}

/** A value in the configuration of one node. */
interface Target extends Assignment {
  edit: Edit;
  node: string;
}

const NOT_PLAIN = 'the line may hold a secret, or is not written plainly';
const SET_AGAIN = 'a command sets it from that line whenever it runs';

export function editFiles(input: Input, edits: readonly Edit[]): FileEdits {
  const { imported } = input;
  const hosts = imported?.source.hosts;
  const texts = hosts && [...hosts.nodes, ...hosts.proxies].flatMap((one) => one.files);
  const files = new PatchedFiles(
    texts && new Map(texts.map(({ path, text }) => [path, text])),
    imported?.source.launches.flatMap((one) => one.files),
  );
  const targets = edits.flatMap((edit) => listTargets(input, edit));
  const done = new Map<string, boolean>();
  const left = edits.flatMap((edit): Leftover[] => {
    if (edit.of === 'unit' || (!imported && edit.of === 'dynamic')) return [];
    if (!imported || edit.of === 'hand') return [{ edit, at: placeOf(input, edit) }];
    if (edit.of === 'proxy') return editProxies(files, { ...input, imported }, edit);
    const own = targets.filter((target) => target.edit === edit);
    const inNodes = own.flatMap((target) => {
      const leftover = editNode(target, { files, input, targets, done });
      return leftover ? { edit, isInitial: target.path[0] === 'bootstrap', ...leftover } : [];
    });
    const isSetAgain =
      edit.of === 'dynamic' && findConfigEdit(imported.deployment.parsed.patroni.configEdits, edit.path);
    return isSetAgain ? [...inNodes, { edit, at: placeOf(input, edit), why: SET_AGAIN }] : inNodes;
  });
  return { files, left };
}

/** One sentence part for each edit and reason, with all of its places. */
export function describeLeftovers(input: Input, left: readonly Leftover[]): string[] {
  const texts = left.map(({ edit, why, generator }) => {
    const reason = generator ? `${generator.name} writes the file: ${describeSetting(generator, edit)}` : why;
    const places = left.flatMap((one) =>
      one.edit === edit && one.why === why && one.generator?.name === generator?.name ? (one.at ?? []) : [],
    );
    const at = places.length > 0 ? `, at ${formatList(places)}` : '';
    return `${describeEdit(input, edit)}${at}${reason ? ` (${reason})` : ''}`;
  });
  return [...new Set(texts)];
}

/** The values that an edit sets in the nodes' own configurations. */
function listTargets({ imported, stack }: Input, edit: Edit): Target[] {
  if (!imported) return [];
  return Array.from({ length: stack.nodes ?? 3 }, (_none, index) => `patroni${index + 1}`).flatMap((node) =>
    listAssignments(edit, node, imported.deployment).map((one) => ({ ...one, edit, node })),
  );
}

/** Returns why the patch does not make the edit. `done` has the edits that were tried, since nodes may share a file. */
function editNode(
  { node, path, value, old }: Target,
  { files, input, targets, done }: { files: PatchedFiles; input: Input; targets: Target[]; done: Map<string, boolean> },
): Omit<Leftover, 'edit'> | undefined {
  const nodes = input.imported?.deployment.nodes.files ?? new Map<string, never>();
  const hosts = input.imported?.source.hosts;
  const place = findLine(nodes.get(node), path);
  if (!place) return { why: 'wherever the file was not audited' };
  const at = hosts ? formatHostLine(place) : `${shownPath(place.path)}:${place.line}`;
  const variable = variableFor(input, node, path);
  if (variable) return { at, why: `it is set by \`${variable}\`, which Patroni reads only when it starts` };
  const generator = files.findRenderer(place.path) ?? generatorOf(files.textOf(place.path) ?? '');
  if (generator) return { at, generator };
  if (nodes.get(node)?.place(...path).isRendered) return { at, why: 'the configuration is rendered from that line' };
  const sharing = [...nodes].filter(([, section]) => findLine(section, path)?.path === place.path);
  const wants = (name: string): boolean =>
    targets.some((one) => one.node === name && isDeepStrictEqual([one.path, one.value], [path, value]));
  if (!sharing.every(([name]) => wants(name))) return { at, why: 'other nodes share the file, and must not get this' };
  const key = JSON.stringify([place.path, path, value]);
  const read = (text: string): ReturnType<typeof parse> =>
    parse({ path: place.path, text }, listVariables(input, node));
  const change = (lines: readonly string[]): string[] | undefined => {
    const edited = withYamlValue(lines, path, value, read);
    return edited && old ? withoutYamlKey(edited, old, read) : edited;
  };
  done.set(key, done.get(key) ?? files.edit(place.path, change));
  return done.get(key) ? undefined : { at, why: NOT_PLAIN };
}

function editProxies(
  files: PatchedFiles,
  input: Input & { imported: ImportedStack },
  edit: Edit & { of: 'proxy' },
): Leftover[] {
  const proxies = findInstances(input.imported.deployment.haproxy, edit).filter(({ isCopy }) => !isCopy);
  if (proxies.length === 0) return [{ edit, at: null }];
  return proxies.flatMap(({ host, launch, config: { file, placed } }): Leftover[] => {
    const at = placeOf(input, { ...edit, hosts: [host.value] });
    const { front, back } = listenerOf(file, edit);
    const hasPort = (text: string): boolean =>
      sectionsOf(text).some(({ kind, name }) => [front, back].some((one) => one.kind === kind && one.name === name));
    const [generator] = launch.files.flatMap(
      ({ path, text }) =>
        files.findRenderer(path) ?? (((launch.files.length === 1 || hasPort(text)) && generatorOf(text)) || []),
    );
    if (generator) return [{ edit, at, generator }];
    const isMade = files.editJoined(
      launch.files.map(({ path }) => path),
      (lines) => placed && editedProxy(lines, edit, placed.source),
    );
    return isMade ? [] : [{ edit, at, why: NOT_PLAIN }];
  });
}

function editedProxy(
  lines: readonly string[],
  edit: Edit & { of: 'proxy' },
  source: HaproxySource,
): string[] | undefined {
  const read = (from: readonly string[]): HaproxySource => parseEdited(source, [{ path: '', text: from.join('\n') }]);
  try {
    const before = read(lines);
    // Proxies may share a file.
    if (isInForce(before, edit) && !isInForce(source, edit)) return [...lines];
    const edited = withSetting(lines, before, edit);
    const after = read(edited);
    // Several ports may name one `healthcheck` section.
    const { checked } = listenerOf(before, edit);
    const otherChecks = ({ sections }: typeof before): string =>
      sections
        .flatMap((one) => (/listen|backend/.test(one.kind) && one.name !== checked.name ? checkOf(one, sections) : []))
        .join();
    return isInForce(after, edit) && otherChecks(before) === otherChecks(after) ? edited : undefined;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}
