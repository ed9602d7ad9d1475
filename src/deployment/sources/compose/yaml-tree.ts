import { isAlias, isMap, isNode, isScalar, isSeq } from 'yaml';
import type { SourceLine } from '../../../cluster/source/origin.js';
import { firstLine, UsageError } from '../../../core/errors.js';
import { parseText } from '../../../core/yaml/parse.js';
import { findTrapNear } from '../../../core/yaml/traps.js';

export const INVALID = { code: 'COMPOSE_FILE' };

/** A value of a Compose file with its place. Anchors and merge keys are resolved. */
export interface Tree extends SourceLine {
  /** Compose's `!reset` or `!override`. */
  tag?: string | undefined;
  text?: string;
  /** The spelling of a number, a boolean or null. */
  literal?: string;
  items?: Tree[];
  keys?: Map<string, Tree>;
  /** The lines of the file that the value spans. */
  lines?: string[];
}

/** Anchors that repeat each other grow exponentially. */
const MOST = { values: 100_000, depth: 50 };

/** @throws UsageError `COMPOSE_FILE` */
export function parseTree(path: string, text: string): Tree {
  const { document, lines, excess } = parseText(text, { uniqueKeys: false });
  const refuse = (offset: number, message: string): never => {
    const { line, col } = lines.linePos(offset);
    throw new UsageError(`${path}:${line}:${col}: ${message}`, INVALID);
  };
  if (excess) refuse(excess.offset, excess.message);
  const trap = document.errors[0] && findTrapNear(text, lines.linePos(document.errors[0].pos[0]).line);
  if (trap) throw new UsageError(`${path}:${trap.line}:${trap.column}: ${trap.message}`, INVALID);
  for (const { pos, code, message } of document.errors)
    refuse(pos[0], `expected one valid YAML document, got: ${firstLine(message) || code}`);
  let count = 0;
  const expand = (node: unknown, depth: number): Tree => {
    if (!isNode(node)) return { path, line: 1, literal: 'null' };
    const [start = 0, end] = node.range ?? [];
    if ((count += 1) > MOST.values || depth > MOST.depth) refuse(start, 'expected fewer nested anchors');
    if (isAlias(node))
      return expand(node.resolve(document) ?? refuse(start, 'expected an anchor for this alias, got none'), depth + 1);
    const tag = /^!(reset|override)$/.exec(node.tag ?? '')?.[0];
    const place = { path, line: lines.linePos(start).line, tag, lines: text.slice(start, end).split('\n') };
    if (isSeq(node)) return { ...place, items: node.items.map((item) => expand(item, depth + 1)) };
    if (isScalar(node) && typeof node.value === 'string') return { ...place, text: node.value };
    if (!isMap(node)) return { ...place, literal: /^[\w.+-]+$/.exec(node.source ?? '')?.[0] ?? 'null' };
    const pairs = node.items.map(({ key, value }): [string, Tree] => [String(key), expand(value, depth + 1)]);
    const merged = pairs.flatMap(([key, value]) => (key === '<<' ? listItems(value).toReversed() : []));
    const own = pairs.filter(([key]) => key !== '<<');
    return { ...place, keys: new Map([...merged.flatMap(({ keys = [] }) => [...keys]), ...own]) };
  };
  return expand(document.contents, 0);
}

/** Prints a tree as YAML, with each text passed through `convert`. */
export function printTree(tree: Tree, convert: (text: string) => string): string {
  const { tag = '', text = '', literal, items, keys } = tree;
  const printPair = ([key, value]: [string, Tree]): string => `${JSON.stringify(key)}: ${printTree(value, convert)}`;
  if (items) return `${tag} [${items.map((item) => printTree(item, convert)).join(', ')}]`;
  return `${tag} ${keys ? `{${[...keys].map(printPair).join(', ')}}` : (literal ?? JSON.stringify(convert(text)))}`;
}

export function getChild(tree: Tree | undefined, ...path: string[]): Tree | undefined {
  return path.reduce((parent, key) => parent?.keys?.get(key), tree);
}

/** Compose takes one value wherever it takes a list. */
export function listItems(tree: Tree | undefined): Tree[] {
  return tree?.items ?? (tree && tree.literal !== 'null' ? [tree] : []);
}

export function keepKeys(tree: Tree | undefined, wanted: RegExp): void {
  for (const key of tree?.keys?.keys() ?? []) if (!wanted.test(key)) tree?.keys?.delete(key);
}
