import { dirname, relative } from 'node:path';
import { isNode } from '../../programs/patroni/detect.js';
import { identityOf, nodesIn } from '../../programs/patroni/directory.js';
import { keysOf } from '../../file-forms.js';
import { RefusalWithLookahead, type Lookahead } from '../../lookahead.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import { UsageError } from '../../../core/errors.js';
import { shellQuoted } from '../../../core/shell.js';
import { AMBIGUOUS, raiseDoubt, type Found, type Leave } from './file-list.js';

/** The files of one Patroni, in the order in which it merges them. */
export type Node = Found[];

/** The operands of the command, and the paths of all files below them that may belong to a cluster. */
interface Given {
  roots: readonly string[];
  paths: readonly string[];
}

const MOST_LISTED = 8;

/** The nodes that these files configure. `parts` count only in a folder whose files add up to a node. */
export function nodesOf(files: readonly Found[], parts: readonly Found[], leave: Leave): Node[] {
  const all = [...files, ...parts];
  return [...new Set(all.map(({ path }) => dirname(path)))].flatMap((folder) => {
    const beside = all.filter(({ path }) => dirname(path) === folder);
    const own = beside.filter((file) => {
      const original = beside.find((other) => isVariant(file, other));
      if (original) leave(file, `another version of ${original.path}`, raiseDoubt('patroni'));
      return !original;
    });
    // Patroni reads only these of a directory, and in this order.
    const merged = own.filter(({ path }) => /\.ya?ml$/.test(path)).toSorted((a, b) => (a.path < b.path ? -1 : 1));
    const hasParts = own.some((one) => parts.includes(one)) || merged.some((one) => !identityOf(one).hasDataDir);
    const groups = [
      ...(hasParts ? nodesIn(merged) : []),
      ...own.filter((one) => !hasParts || !merged.includes(one)).map((one) => [one]),
    ];
    const nodes = groups.filter(
      (group) => group.some((one) => files.includes(one)) || isNode(group.flatMap(({ text }) => keysOf(text))),
    );
    for (const part of own.filter((one) => nodes.length > 0 && !nodes.flat().includes(one)))
      leave(part, 'a part of a patroni.yml, beside complete ones');
    return nodes;
  });
}

/** Whether a file is for the same node as another, and named after it, as db1-tuned.yml is after db1.yml. */
function isVariant(file: Found, other: Found): boolean {
  const stem = other.path.replace(/\.\w+$/, '');
  if (!file.path.startsWith(stem) || !/^[-_. ][a-z].*\./i.test(file.path.slice(stem.length))) return false;
  return (
    identityOf(file).hasDataDir &&
    nameOf([file]) !== undefined &&
    identityOf(file).own.join() === identityOf(other).own.join()
  );
}

/**
 * The nodes of the one cluster to read: that of `scope`, if it is given. One node that has another scope, or the name of
 * another, belongs to the cluster if its file lies like theirs. That is a mistake, which the rules name.
 * @throws UsageError for the files of several clusters.
 */
export function oneCluster(all: readonly Node[], scope: string | undefined, given: Given): Node[] {
  const nodes = scope === undefined ? [...all] : all.filter((node) => scopeOf(node) === scope);
  if (scope !== undefined && nodes.length === 0) {
    const scopes = [...new Set(all.map(scopeOf))].filter(Boolean).join(', ');
    const hint = scopes === '' ? 'No file names its scope.' : `There are: ${scopes}.`;
    throw new UsageError(`expected --cluster with the scope of a patroni.yml, got ${scope}`, {
      ...AMBIGUOUS,
      hint,
      advises: ['--cluster'],
    });
  }
  const byScope = groupedBy(
    nodes.filter((node) => scopeOf(node) !== ''),
    scopeOf,
  );
  const byFolder = groupedBy(nodes, folderOf);
  const sizes = [...byScope.values()].map(({ length }) => length).toSorted((a, b) => b - a);
  const strangers = sizes.slice(1).reduce((sum, size) => sum + size, 0);
  const odd = Math.max(strangers, repeatsIn([...byFolder.values()]));
  const lieAlike = byFolder.size === 1 || byFolder.size === nodes.length;
  if (odd === 0 || (odd === 1 && nodes.length > 2 && lieAlike)) return nodes;
  const choices =
    strangers > 0
      ? [...byScope.keys()].map((cluster) => ({ paths: given.roots, cluster }))
      : [...byFolder.keys()].map((folder) => ({ paths: chooseFolder(folder, [...byFolder.keys()], given) }));
  throw severalClusters(choices, strangers > 0 ? ['--cluster', '--patroni'] : ['--patroni']);
}

/** How often a folder has a node that an earlier one has too. Files without a name are one node's if they differ. */
function repeatsIn(folders: readonly Node[][]): number {
  const names = folders.flatMap((nodes) => [...new Set(nodes.flatMap((node) => nameOf(node) ?? []))]);
  const nameless = folders.flatMap((nodes) => nodes.filter((node) => nameOf(node) === undefined).slice(0, 1));
  const texts = new Set(nameless.map((node) => node.map(({ text }) => text).join()));
  return names.length - new Set(names).size + Math.max(0, texts.size - 1);
}

/** A folder that has another cluster below it is chosen by its own files. */
function chooseFolder(folder: string, all: readonly string[], { paths }: Given): string[] {
  const isBelow = (path: string, top: string): boolean => !relative(top, path).startsWith('..');
  const inner = all.filter((other) => other !== folder && isBelow(other, folder));
  if (inner.length === 0) return [folder];
  return paths.filter((path) => isBelow(path, folder) && !inner.some((other) => isBelow(path, other)));
}

export function severalClusters(choices: readonly Lookahead[], advises: readonly string[]): UsageError {
  const lookaheads = choices.map(({ paths = [], cluster }) => {
    const words = [...paths, ...(cluster === undefined ? [] : ['--cluster', cluster])];
    return { paths, cluster, choice: words.map(shellQuoted).join(' ') };
  });
  const rows = lookaheads.map(({ choice }) => `  ${choice}`);
  const more = rows.length > MOST_LISTED ? [`  and ${rows.length - MOST_LISTED} more`] : [];
  const hint = [
    'Give one of these lines in place of the folder.',
    ...(advises.includes('--patroni') ? ['If they are meant to be one cluster, give each node with --patroni.'] : []),
  ].join('\n  ');
  const lines = [
    `expected the files of one cluster, got those of ${rows.length}:`,
    ...rows.slice(0, MOST_LISTED),
    ...more,
  ];
  const options = { code: 'TWO_CLUSTERS', hint, advises };
  return new RefusalWithLookahead(lines.join('\n  '), options, lookaheads.slice(0, MOST_LISTED));
}

function literal(values: readonly (string | undefined)[]): string | undefined {
  return values.findLast((value) => value && placeholderIn(value) === undefined);
}

function scopeOf(node: Node): string {
  return literal(node.map((file) => identityOf(file).scope)) ?? '';
}

/** Its name, or else its address. */
function nameOf(node: Node): string | undefined {
  return literal([1, 0].flatMap((index) => node.map((file) => identityOf(file).own[index])));
}

function folderOf([file]: Node): string {
  return dirname(file?.path ?? '');
}

function groupedBy(nodes: readonly Node[], keyOf: (node: Node) => string): Map<string, Node[]> {
  const groups = new Map<string, Node[]>();
  for (const node of nodes) groups.set(keyOf(node), [...(groups.get(keyOf(node)) ?? []), node]);
  return groups;
}
