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

/** An audited file with its likely place on a host. */
export interface Copy {
  file: string;
  host: string;
  path: string;
  isOfProxy: boolean;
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

/**
 * Each patched file, once for each node that reads it. The member's name stands for the host, since the address in the
 * file may be the very mistake.
 */
export function copiesOf(input: Input, files: PatchedFiles): Copy[] {
  const nodes = [...(input.imported?.read.nodes.keys() ?? [])];
  const hostOf = (node: string): string => {
    const label = labelOf(input, node);
    const isUsable = /^\w[\w.-]*$/.test(label) && nodes.filter((one) => labelOf(input, one) === label).length === 1;
    return isUsable && input.imported?.members.length ? label : node.replace('patroni', 'NODE');
  };
  const patched = files.changed().map(({ path }) => path);
  return [
    ...nodes.flatMap((node) => nodePaths(input, node).map((one) => ({ ...one, host: hostOf(node), isOfProxy: false }))),
    ...proxyPaths(input).flatMap(({ file, path }) => (file ? { file, path, host: 'PROXY', isOfProxy: true } : [])),
  ].filter(({ file }) => patched.includes(realPathOf(file)));
}

/** As one command, which ends at the first failure even if it is pasted whole. */
export function chained(commands: readonly string[]): string[] {
  return commands.length === 0 ? [] : [commands.join(' &&\n')];
}

/** A path that no program takes for an option, and scp not for a host. */
export function localWord(path: string): string {
  const shown = shownPath(path);
  return shellQuoted(/^-|^[^/]*:/.test(shown) ? `./${shown}` : shown);
}

/** The host's shell reads the words a second time. `-n` keeps ssh from swallowing the lines that are pasted after it. */
function ssh(host: string, ...words: string[]): string {
  return `ssh -n -- ${host} ${words.map((word) => shellQuoted(shellQuoted(word))).join(' ')}`;
}

export function compareCommand({ file, host, path }: Copy): string {
  return `${ssh(host, 'cat', path)} | diff - ${localWord(file)}`;
}

/** `patch -b` has kept the audited file as `<file>.<backup>`. Writing into the old file keeps its owner, mode and links. */
export function copyCommand({ file, host, path }: Copy, backup: string): string {
  const holds = (local: string, ...options: string[]): string =>
    `${ssh(host, 'cat', path)} | ${['cmp', ...options].join(' ')} - ${localWord(local)}`;
  // Whether a shell reads the path after `host:` depends on the version of scp.
  const write =
    shellQuoted(path) === path
      ? `scp -- ${localWord(file)} ${host}:${path}`
      : `ssh -- ${host} ${shellQuoted(`cat > ${shellQuoted(path)}`)} < ${localWord(file)}`;
  const steps = [holds(`${realPathOf(file)}.${backup}`), ssh(host, 'cp', '-p', path, `${path}.${backup}`), write];
  // The audit may have run on that very host, whose file `patch` has then changed already.
  return resolve(file) === path ? `{ ${holds(file, '-s')} || { ${steps.join(' && ')}; }; }` : steps.join(' && ');
}

/** Only a copy leaves a backup, so this changes nothing where none was made. */
export function restoreCommand({ host, path }: Copy, backup: string): string {
  return `${ssh(host, 'cp', '-p', `${path}.${backup}`, path)} && ${ssh(host, 'rm', `${path}.${backup}`)}`;
}
