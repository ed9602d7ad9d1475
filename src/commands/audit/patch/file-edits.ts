import { isDeepStrictEqual } from 'node:util';
import { sectionsOf } from '../../../cluster/components/haproxy/config-file.js';
import { isInForce, listenerOf, withSetting } from '../../../cluster/components/haproxy/edit-file.js';
import { checkOf } from '../../../cluster/components/haproxy/health-check.js';
import { UsageError } from '../../../core/errors.js';
import { shownPath } from '../../../core/shown-path.js';
import { variablesOf } from '../../../cluster/deployment/env-file.js';
import type { HaproxyText } from '../../../cluster/components/haproxy/deployment/files.js';
import { parseHaproxy } from '../../../cluster/components/haproxy/deployment/source.js';
import { located } from '../../../cluster/deployment/host-facts.js';
import type { ImportedStack } from '../../../targets/import/import-stack.js';
import { parse } from '../../../cluster/components/patroni/deployment/source.js';
import { formatList } from '../../../cluster/deployment/describe.js';
import type { Edit } from '../../../cluster/deployment/edit.js';
import type { Input } from '../input.js';
import { findLine, listAssignments, type Assignment } from '../../../cluster/components/patroni/deployment/edit.js';
import { describeEdit, placeOf } from '../places.js';
import { withoutYamlKey, withYamlValue } from './edit-yaml.js';
import { describeSetting, generatorOf, type Generator } from './generators.js';
import { listVariables, variableFor } from './node-files.js';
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

export function editFiles(input: Input, edits: readonly Edit[]): FileEdits {
  const { imported } = input;
  const hosts = imported?.read.hosts;
  const texts = hosts && [...hosts.nodes.flatMap((node) => node.files), ...hosts.proxies];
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
    return own.flatMap((target) => {
      const leftover = editNode(target, { files, input, targets, done });
      return leftover ? { edit, isInitial: target.path[0] === 'bootstrap', ...leftover } : [];
    });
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
  const { nodes = new Map<string, never>(), hosts } = input.imported?.read ?? {};
  const place = findLine(nodes.get(node), path);
  if (!place) return { why: 'wherever the file was not audited' };
  const at = hosts ? located(`${place.path}:${place.line}`, hosts) : `${shownPath(place.path)}:${place.line}`;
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
  const { hosts, haproxy } = input.imported.read;
  const at = placeOf(input, edit);
  if (!haproxy) return [{ edit, at }];
  const proxies =
    hosts?.proxies.map((one) => ({
      paths: [one.path],
      texts: [...new Set(one.lines.map(({ file }) => file.text))],
      where: at?.startsWith(`${one.host.name}:`) ? at : (one.lines[0]?.file.path ?? one.host.name),
    })) ?? withCopies(input, haproxy.files, at);
  return proxies.flatMap(({ paths, texts, where }): Leftover[] => {
    const { front, back } = listenerOf(haproxy, edit);
    const hasPort = (text: string): boolean =>
      sectionsOf(text).some(({ kind, name }) => [front, back].some((one) => one.kind === kind && one.name === name));
    const [generator = files.findRenderer(paths[0] ?? '')] = (texts.length > 1 ? texts.filter(hasPort) : texts).flatMap(
      (text) => generatorOf(text) ?? [],
    );
    if (generator) return [{ edit, at: where, generator }];
    const isMade = files.editJoined(paths, (lines) => editedProxy(lines, edit, input.imported));
    return isMade ? [] : [{ edit, at: where, why: NOT_PLAIN }];
  });
}

/** HAProxy's files, and the same with each copy in the place of its original, so that copies stay equal. */
function withCopies({ files: list }: Input, files: readonly HaproxyText[], at: string | null) {
  const [paths, texts] = [files.map(({ path }) => path), files.map(({ text }) => text)];
  const copies = (list?.taken ?? []).filter(({ copyOf }) => paths.some((path) => path === copyOf));
  return [
    { paths, texts, where: at },
    ...copies.map(({ path, copyOf }) => ({
      paths: paths.map((one) => (one === copyOf ? path : one)),
      texts,
      where: shownPath(path),
    })),
  ];
}

function editedProxy(
  lines: readonly string[],
  edit: Edit & { of: 'proxy' },
  { read: { env, haproxy }, stack, running }: ImportedStack,
): string[] | undefined {
  const reading = {
    keepsBroken: true,
    release: running?.haproxy,
    // After an earlier edit, another section may look like one of these ports.
    via: haproxy && [haproxy.write.front.name, haproxy.read.front.name],
    postgresPorts: haproxy?.write.servers.flatMap(({ port }) => port ?? []) ?? [],
    isStandbyCluster: stack.layout?.isStandbyCluster ?? false,
  };
  const read = (from: readonly string[]): ReturnType<typeof parseHaproxy> =>
    parseHaproxy(from.join('\n'), '', variablesOf(env), reading);
  try {
    const before = read(lines);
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
