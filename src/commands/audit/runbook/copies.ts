import { basename, dirname, resolve } from 'node:path';
import { copyToHost, type Replacement } from '../../../run/change/script/replacements.js';
import { labelOf, type Input } from '../input.js';
import { filesOf } from '../patch/node-files.js';
import { realPathOf, type PatchedFiles } from '../patch/patched-files.js';

/**
 * Commands that bring patched files to hosts which the audit has not seen. Their names and the paths there are guesses,
 * so a file is only ever replaced by the command that has just found it equal to the audited one.
 */

const PATRONI_YML = '/etc/patroni/patroni.yml';
const HAPROXY_CFG = '/etc/haproxy/haproxy.cfg';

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
    .map((copy) => copyToHost({ ...copy, realFile: realPathOf(copy.file) }, backup));
}
