import { isIP } from 'node:net';
import { basename, resolve } from 'node:path';
import { collectPatroni } from '../../programs/patroni/collect.js';
import { identityOf } from '../../programs/patroni/directory.js';
import { classifyFile } from '../../../cluster/components/patroni/source/node-section.js';
import { openLocalFiles } from '../../../cluster/source/file-system.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import { Findings } from '../../../cluster/source/section.js';
import { splitLines, type Launch, type SourceFile } from '../../../cluster/source/source.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { UsageError } from '../../../core/errors.js';
import { formatList } from '../../../core/words.js';
import { withoutComments } from '../../file-forms.js';
import type { Project } from './deployment-tool.js';
import { AMBIGUOUS, askForFile } from './file-list.js';

/** Puts the files that the user names in the place of what a project lacks, and keeps the rest of the project. */

type Deployed = Project['deployed'];

const isNode = ({ program }: Launch): boolean => program === 'patroni';
const isConfig = (file: SourceFile): boolean => classifyFile(file) === 'config';

/** `--patroni` also takes a pg_hba.conf or a unit, which adds to a node's configuration and does not replace it. */
export function isNodeConfig(path: string): boolean {
  return classifyFile({ path, text: '' }) === 'config';
}

/** Whether the project lacks a program's file, or has a doubt that this file would answer. */
export function lacksFile({ launches, differences, unconfigured }: Deployed, program: Launch['program']): boolean {
  return (
    !launches.some((launch) => launch.program === program) ||
    differences.some(({ option }) => option === askForFile(program)) ||
    (program === 'patroni' && unconfigured !== undefined)
  );
}

/** Returns the project without these programs, whose files are given, and without the doubts about their files. */
export function dropPrograms(deployed: Deployed, programs: readonly Launch['program'][]): Deployed {
  const isGiven = (name: string): boolean => programs.some((program) => program === name);
  return {
    ...deployed,
    launches: deployed.launches.filter(({ program }) => !isGiven(program)),
    differences: deployed.differences.filter(({ overrules = [] }) => !(overrules[0] && overrules.every(isGiven))),
  };
}

/** The error for files that answer the project's question about its nodes, but fit none of them. */
export function describeMisfit({ launches }: Deployed, paths: readonly string[]): UsageError {
  const names = launches.filter(isNode).flatMap(({ host }) => host?.name ?? []);
  return new UsageError(
    `expected the files of ${formatList(names)}, got ${formatList(paths)}, which do not name them`,
    {
      ...AMBIGUOUS,
      hint: `Call each file after its node, such as ${names[0] ?? 'db1'}.yml. If they are another cluster's, give them without the project's folder.`,
    },
  );
}

function readNodeFiles(paths: readonly string[]): ReturnType<typeof collectPatroni> {
  return collectPatroni({ paths, envFiles: [], fileSystem: openLocalFiles(), findings: new Findings() });
}

/** Returns the settings in the nodes' files as one text. @throws as collectPatroni */
export async function printNodeFiles(paths: readonly string[]): Promise<string> {
  const files = (await readNodeFiles(paths)).flatMap((node) => node.files);
  return files.map(({ text }) => withoutComments(text)).join('\n');
}

/** Gives each node the file that is meant for it. Undefined if a file belongs to no node. @throws as collectPatroni */
export async function fillNodes(deployed: Deployed, paths: readonly string[]): Promise<Deployed | undefined> {
  const given = await readNodeFiles(paths);
  const nodes = deployed.launches.filter(isNode);
  const owners = given.map(({ files }) => findOwners(files, nodes, given.length));
  if (owners.some(({ length }) => length === 0)) return undefined;
  const findFiles = (node: Launch): readonly SourceFile[] =>
    given[owners.findIndex((own) => own.includes(node))]?.files ?? [];
  const isFilled = (node: Launch): boolean => findFiles(node).some(isConfig);
  const isAnswered = nodes.every(isFilled);
  const replaced = nodes.flatMap(({ files }) => files.filter(isConfig).flatMap(splitLines));
  const isOfFile = ({ option, at, kind, overrules }: Change): boolean => {
    if (option === askForFile('patroni')) return true;
    const isOfPatroni = kind === 'unread' && overrules?.join() === 'patroni';
    return isOfPatroni && replaced.some(({ path, line }) => at === `${path}:${line}`);
  };
  const isUnconfigured = nodes.some((node) => deployed.unconfigured?.nodes.includes(node) && !isFilled(node));
  return {
    ...deployed,
    launches: deployed.launches.map((launch) => replaceFiles(launch, findFiles(launch), deployed.launches)),
    differences: deployed.differences.filter((difference) => !isAnswered || !isOfFile(difference)),
    unconfigured: isUnconfigured ? deployed.unconfigured : undefined,
  };
}

/** A file belongs to the node that it names, or after which it is named. One file without a name is every node's. */
function findOwners(files: readonly SourceFile[], nodes: readonly Launch[], count: number): readonly Launch[] {
  const configs = files.filter(isConfig);
  const own = listOwnNames(configs);
  const stems = configs.flatMap(({ path }) => [basename(path).split('.')[0], basename(resolve(path, '..'))]);
  for (const names of [own, stems]) {
    const named = nodes.filter((node) => listNames(node).some((name) => names.includes(name)));
    if (named.length === 1 && !(count === 1 && isNamedByVariable(nodes) && names === own)) return named;
  }
  return count === 1 && (own.length === 0 || nodes.every(hasNameVariable)) ? nodes : [];
}

function hasNameVariable({ env }: Launch): boolean {
  return env.some(({ name }) => name === 'PATRONI_NAME');
}

function isNamedByVariable(nodes: readonly Launch[]): boolean {
  return nodes.every((node) => !node.hasHiddenFile && hasNameVariable(node));
}

/** Returns the member's name and the hosts of its addresses. An address that every host has names none. */
function listOwnNames(files: readonly SourceFile[]): string[] {
  return files
    .flatMap((file) => identityOf(file).own)
    .filter((value) => value !== '' && !placeholderIn(value))
    .map((value) => value.replace(/:\d+$/, ''))
    .filter((host) => !/^(127\.|localhost$|0\.0\.0\.0$|\[::1?\]$)/.test(host));
}

function listNames({ host, env, files }: Launch): string[] {
  const variables = env.filter(({ name }) => name === 'PATRONI_NAME').map(({ value }) => value);
  return [...(host ? [host.name, ...host.addresses] : []), ...variables, ...listOwnNames(files.filter(isConfig))];
}

function replaceFiles(launch: Launch, files: readonly SourceFile[], all: readonly Launch[]): Launch {
  if (files.length === 0) return launch;
  const kinds = new Set(files.map(classifyFile));
  const kept = launch.files.filter((file) => !kinds.has(classifyFile(file)));
  if (!kinds.has('config')) return { ...launch, files: [...kept, ...files] };
  // A copy from a running container has the address that Docker chose for it.
  const isNew = (name: string): boolean => !all.some(({ host }) => host?.addresses.includes(name));
  const addresses = listOwnNames(files.filter(isConfig)).filter((name) => isIP(name));
  const host = launch.host && {
    ...launch.host,
    addresses: [...launch.host.addresses, ...new Set(addresses.filter(isNew))],
  };
  // Spilo has written this variable into the file.
  const env = launch.env.filter(({ name }) => name !== 'SPILO_CONFIGURATION');
  return { ...launch, host, env, files: [...files, ...kept], hasHiddenFile: false };
}
