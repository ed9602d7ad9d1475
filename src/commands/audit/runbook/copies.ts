import { basename, dirname, resolve } from 'node:path';
import { shellQuoted } from '../../../core/shell.js';
import { shownPath } from '../../../core/shown-path.js';
import { labelOf, type Input } from '../input.js';
import { filesOf } from '../patch/node-files.js';
import { realPathOf, type PatchedFiles } from '../patch/patched-files.js';

/**
 * Commands that bring patched files to hosts which the audit has not seen. Their names and the paths there are guesses,
 * so a file is only ever replaced by the command that has just found it equal to the audited one.
 */

const PATRONI_YML = '/etc/patroni/patroni.yml';
const HAPROXY_CFG = '/etc/haproxy/haproxy.cfg';

/** The commands that change one file on a host. */
export interface Replacement {
  isOfProxy: boolean;
  /** Whether the file is the audited one, before anything has changed. */
  check: string;
  /** Checks that again, keeps a backup, and writes. It passes over a file that is written already. */
  write: string;
  /** It stops at a file that has changed since, and does nothing without a backup. */
  restore: string;
}

/** A path below /etc is the host's own, also in a folder that mirrors the host. */
function likelyPath(file: string, usual: string): string {
  return /^\/etc\/.*|\/etc\/(patroni|haproxy)\b.*/s.exec(resolve(file))?.[0] ?? usual;
}

/** Several files of one node are those of a folder. */
function nodePaths(input: Input, node: string): { file: string; path: string }[] {
  return filesOf(input, node).map((file, _index, all) => ({
    file,
    path: likelyPath(file, all.length > 1 ? `${dirname(PATRONI_YML)}/${basename(file)}` : PATRONI_YML),
  }));
}

/** What follows `patronictl -c` on the first node. */
export function configPathOf(input: Input): string {
  const [node = ''] = input.imported?.read.nodes.keys() ?? [];
  const [first, second] = nodePaths(input, node);
  return first && second ? dirname(first.path) : (first?.path ?? PATRONI_YML);
}

/** HAProxy's files in its order. The first is its main file, unless that was found in a folder. */
export function proxyPaths({ imported }: Input): { file?: string; path: string }[] {
  const files = imported?.read.haproxy?.files ?? [];
  const main = files[0]?.folder === undefined ? files[0]?.path : undefined;
  const paths = files.map(({ path: file }) => {
    const folder = dirname(resolve(file));
    const isBeside =
      basename(folder) === basename(dirname(HAPROXY_CFG)) || (main !== undefined && folder === dirname(resolve(main)));
    const usual = `${dirname(HAPROXY_CFG)}/${isBeside ? '' : `${basename(folder)}/`}${basename(file)}`;
    return { file, path: likelyPath(file, file === main ? HAPROXY_CFG : usual) };
  });
  return paths.length > 0 ? paths : [{ path: HAPROXY_CFG }];
}

/** The member's name stands for its host, since the address in the file may be the very mistake. */
export function hostOf(input: Input, node: string): string {
  const nodes = [...(input.imported?.read.nodes.keys() ?? [])];
  const label = labelOf(input, node);
  const isUsable = /^\w[\w.-]*$/.test(label) && !nodes.some((one) => one !== node && labelOf(input, one) === label);
  return isUsable && input.imported?.members.length ? label : node.replace('patroni', 'NODE');
}

/** Each patched file, once for each node that reads it. */
export function copiesOf(input: Input, files: PatchedFiles, backup: string): Replacement[] {
  const nodes = [...(input.imported?.read.nodes.keys() ?? [])];
  const patched = files.changed().map(({ path }) => path);
  return [
    ...nodes.flatMap((node) => nodePaths(input, node).map((one) => ({ ...one, host: hostOf(input, node) }))),
    ...proxyPaths(input).flatMap(({ file, path }) => (file ? { file, path } : [])),
  ]
    .filter(({ file }) => patched.includes(realPathOf(file)))
    .map((copy) => replacementOf(copy, backup));
}

/** `patch -b` has kept the audited file as `<file>.<backup>`. Without a host, the file is HAProxy's. */
function replacementOf(
  { file, path, host }: { file: string; path: string; host?: string },
  backup: string,
): Replacement {
  const place = `${host ?? '"$proxy"'} ${shellQuoted(path)}`;
  const read = `on ${host ?? '"$proxy"'} cat ${shellQuoted(path)}`;
  const [audited, patched] = [localWord(`${realPathOf(file)}.${backup}`), localWord(file)];
  return {
    isOfProxy: host === undefined,
    check: `${read} | diff - ${patched}`,
    // The audit may have run on that very host, whose file `patch` has then changed already.
    write: `{ ${read} | cmp -s - ${patched} || { ${read} | cmp - ${audited} &&\n  replace ${place} cat < ${patched}; }; }`,
    restore: `restore ${place}`,
  };
}

/** A path that no program takes for an option. */
export function localWord(path: string): string {
  const shown = shownPath(path);
  return shellQuoted(shown.startsWith('-') ? `./${shown}` : shown);
}
