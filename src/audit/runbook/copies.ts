import { basename, dirname, resolve } from 'node:path';
import type { HaproxyText } from '../../deployment/programs/haproxy/files.js';
import { classifyFile } from '../../cluster/components/patroni/source/node-section.js';
import type { Launch } from '../../cluster/source/source.js';
import { parseUnit, readUnitCommand } from '../../deployment/systemd-unit.js';
import { asRoot } from '../../run/rehearsal/script/compose-steps.js';
import { copyToHost, type Replacement } from '../../run/rehearsal/script/replacements.js';
import { PROXY } from '../../run/rehearsal/script/shell.js';
import { labelOf, type Input } from '../../deployment/input/input.js';
import { filesOf } from '../../deployment/input/node-files.js';
import { realPathOf, type PatchedFiles } from '../patch/patched-files.js';
import { findProject, isInCompose } from './compose-site.js';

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

/** Returns a node's files, with their paths on its host. Several files are those of a folder. */
export function listNodePaths(input: Input, node: string): { file: string; path: string }[] {
  const { launch } = input.imported?.deployment.nodes.network.machines.find((one) => one.node === node) ?? {};
  const deployed = (launch?.files ?? []).flatMap((file) =>
    classifyFile(file) === 'config' && file.deployedAt ? { file: file.path, path: file.deployedAt } : [],
  );
  if (deployed.length > 0 || launch?.compose) return deployed;
  const started = launch && findStartedPath(launch);
  const isFile = started === undefined || /\.ya?ml$/.test(started);
  const folder = isFile ? dirname(started ?? PATRONI_YML) : started;
  return filesOf(input, node).map((file, _index, all) => {
    const path = all.length > 1 || !isFile ? `${folder}/${basename(file)}` : (started ?? PATRONI_YML);
    return { file, path: started === undefined ? likelyPath(file, path) : path };
  });
}

/** Returns the file or folder with which a node's unit starts Patroni, unless a specifier or a variable hides it. */
function findStartedPath({ files }: Launch): string | undefined {
  const unit = parseUnit(files.filter((file) => classifyFile(file) === 'unit'));
  const { args } = readUnitCommand(unit, 'patroni', []);
  return args?.map(({ text }) => text.replace(/\/$/, '')).find((text) => /^\/[\w./-]+$/.test(text));
}

/** What follows `patronictl -c` on the first node. In a container without a file, patronictl reads the variables. */
export function configPathOf(input: Input): string | undefined {
  const [node = ''] = input.imported?.deployment.nodes.files.keys() ?? [];
  const [first, second] = listNodePaths(input, node);
  if (!first) return isInCompose(input) ? undefined : PATRONI_YML;
  return second ? dirname(first.path) : first.path;
}

/** Returns each proxy with its files. Where all have the same ones, the operator lists the hosts. */
export function listProxies(input: Input): { host?: string; files: ReturnType<typeof guessProxyPaths> }[] {
  const all = (input.imported?.deployment.haproxy.instances ?? []).map(
    ({ host: { value, origin }, launch }, index, others) => {
      const isOnNode = origin.kind === 'stated' && value.startsWith('patroni');
      const unnamed = others
        .slice(0, index)
        .filter(({ host }) => host.origin.kind !== 'stated' || !host.value.startsWith('patroni'));
      return {
        host: launch.compose?.name ?? (isOnNode ? hostOf(input, value) : `${PROXY}${unnamed.length + 1}`),
        files: guessProxyPaths(launch.files),
      };
    },
  );
  return isInCompose(input) || new Set(all.map(({ files }) => JSON.stringify(files))).size > 1
    ? all
    : [{ files: all[0]?.files ?? guessProxyPaths([]) }];
}

/** The first file is HAProxy's main one, unless it was found in a folder. */
function guessProxyPaths(files: readonly HaproxyText[]): { file?: string; path: string }[] {
  const main = files[0]?.folder === undefined ? files[0]?.path : undefined;
  const paths = files.map(({ path: file, deployedAt }) => {
    const folder = dirname(resolve(file));
    const isBeside =
      basename(folder) === basename(dirname(HAPROXY_CFG)) || (main !== undefined && folder === dirname(resolve(main)));
    const usual = `${dirname(HAPROXY_CFG)}/${isBeside ? '' : `${basename(folder)}/`}${basename(file)}`;
    return { file, path: deployedAt ?? likelyPath(file, file === main ? HAPROXY_CFG : usual) };
  });
  return paths.length > 0 ? paths : [{ path: HAPROXY_CFG }];
}

/** The member's name stands for its host, since the address in the file may be the very mistake. */
export function hostOf(input: Input, node: string): string {
  const nodes = [...(input.imported?.deployment.nodes.files.keys() ?? [])];
  const service = findProject(input)?.services.get(node);
  if (service !== undefined) return service;
  const label = labelOf(input, node);
  const isUsable = /^\w[\w.-]*$/.test(label) && !nodes.some((one) => one !== node && labelOf(input, one) === label);
  return isUsable && input.imported?.members.length ? label : node.replace('patroni', 'NODE');
}

/** Each patched file, once for each node that reads it. */
export function copiesOf(input: Input, files: PatchedFiles, backup: string): Replacement[] {
  const nodes = [...(input.imported?.deployment.nodes.files.keys() ?? [])];
  const patched = files.changed().map(({ path }) => path);
  return [
    ...nodes.flatMap((node) => listNodePaths(input, node).map((one) => ({ ...one, host: hostOf(input, node) }))),
    ...listProxies(input).flatMap(({ host, files: own }) =>
      own.flatMap(({ file, path }) => (file ? { file, path, host, isOfProxy: true } : [])),
    ),
  ]
    .filter(({ file }) => patched.includes(realPathOf(file)))
    .map((copy) =>
      copyToHost(
        {
          ...copy,
          host: copy.host && isInCompose(input) ? asRoot(copy.host) : copy.host,
          realFile: realPathOf(copy.file),
        },
        backup,
      ),
    );
}
