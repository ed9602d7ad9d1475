import { realpathSync, statSync } from 'node:fs';
import { DCS_MODELS, isDcs } from '../../cluster/components/dcs-models.js';
import type { Running } from '../../cluster/components/known-bugs/bug.js';
import { discoverCluster } from '../../cluster/components/patroni/discover.js';
import { usedDcsSection } from '../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { restEndpoint } from '../../cluster/components/patroni/rest.js';
import type { Deployment } from '../deployment.js';
import { readStackDeployment } from '../from-stack.js';
import type { TwinPart } from '../program-kind.js';
import { settingsForRelease, withNearestPackages } from '../versions.js';
import type { Substitutes } from '../../cluster/source/source.js';
import type { WalReport } from '../../cluster/state/lasting-troubles.js';
import { chosenSettings } from '../../cluster/topology/replication.js';
import { loadTopology, usesSetting } from '../../cluster/topology/topology.js';
import { readUserText } from '../../core/user-text.js';
import { readClients } from '../../scenario/file/chosen-clients.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { parseStack } from '../../scenario/file/stack-file.js';
import { FILE_KINDS, type FileList } from '../sources/folder/file-list.js';
import { findSources, type FoundSources } from '../sources/folder/find-sources.js';
import { applySubstitutes, importWithDefaults, type ImportedStack } from '../sources/import-stack.js';
import { parseImported } from '../sources/parse-imported.js';
import { readTarget, readWal } from '../sources/hosts/read-target.js';
import type { PlaceOptions, SourceOptions, StackOptions } from './options.js';
import { checkedStack } from './edit-stack.js';
import { mergeVersions } from '../../cluster/topology/origins.js';
import { nameMember, nameNode } from '../../core/node-names.js';

export type Stack = Scenario['stack'];

/** Where the configuration comes from: the sources of `import`, a stack file, or nowhere. */
export type InputOptions = SourceOptions &
  PlaceOptions &
  StackOptions &
  Pick<Input, 'answersFile'> & {
    dsn?: string | undefined;
    /** Tells which of the user's releases this twin cannot have. */
    substitute?: (stack: Stack) => Promise<Substitutes>;
  };

/** The cluster under audit, with the texts in which its settings stand. */
export interface Input {
  stack: Stack;
  /** The stack as the files have it, where `stack` has the choices of a command too. */
  ownStack?: Stack | undefined;
  /** It holds the user's secrets: nothing of its source or deployment may be written. */
  imported?: ImportedStack;
  /** The user's versions, as far as they are known. */
  running?: Running | undefined;
  /** Only of a cluster that runs. */
  wal?: WalReport | undefined;
  /** Why a twin on this engine can have no virtual IP. */
  whyNoAddress?: string | undefined;
  /** The untested parts with these names leave no objective undecided. */
  accepted?: Readonly<Record<string, string>> | undefined;
  /** The user is about to replace its templates by the deployed files, which settles all that is assumed or unread. */
  awaitsFiles?: true;
  stackFile?: { path: string; text: string };
  files?: FileList | undefined;
  /** The real path of the first folder that was given. */
  folder?: string | undefined;
  /** The options by which a command finds the real cluster, as far as they are known. */
  place?: Partial<
    Record<'compose' | 'cluster' | 'ssh' | 'sshConfig' | 'kube' | 'context' | 'kubeconfig', string | undefined>
  > & {
    map?: readonly string[];
  };
  /** The file that takes the user's answers, whether or not it exists. */
  answersFile?: string | undefined;
}

/** `onFiles` is told what became of the files at `paths`. @throws as findSources, importStack and loadStackFile */
export async function readInput(options: InputOptions, onFiles?: (files: FileList) => void): Promise<Input> {
  // So that an audit without drills does not pass over a bad file.
  if (options.clients !== undefined) await readClients(options.clients);
  const { sources, files, place: ofProject } = await findSources(options);
  if (options.paths) onFiles?.(files);
  const read = await readSources(options, sources);
  const { ssh, sshConfig, kube, context, kubeconfig, answersFile } = options;
  const place = {
    compose: options.runningProject,
    ...ofProject,
    ssh: ssh?.join(),
    sshConfig,
    kube,
    context,
    kubeconfig,
  };
  const folder = options.paths?.find((path) => statSync(path, { throwIfNoEntry: false })?.isDirectory());
  const input = {
    ...read,
    folder: folder && realpathSync(folder),
    place,
    answersFile,
    ...(files.taken.length > 0 && { files: withDcs(files, read) }),
  };
  const { suite, versions, patroniSource } = options;
  const chosen = Object.entries({ suite, versions, patroniSource }).filter(([, value]) => value !== undefined);
  // The versions that were found for one release say nothing of another.
  const found = suite === undefined ? input.stack : { ...input.stack, versions: undefined };
  const stack = { ...found, ...Object.fromEntries(chosen), ...mergeVersions(found, options) };
  // The chosen release may lack a setting that the files have.
  if (chosen.length > 0 && input.imported) {
    const written = { ...input.imported.stack, ...Object.fromEntries(chosen), versions: stack.versions };
    await parseImported({ ...input.imported, stack: written }, options);
    // A fix spells its settings as the chosen release does.
    Object.assign(input.imported.deployment.nodes.packages, { suite: stack.suite, versions: stack.versions });
  } else if (chosen.length > 0) await checkedStack(stack, `${input.stackFile?.path}: `);
  return { ...input, stack };
}

/** A cluster with another DCS lacks no file of etcd. */
function withDcs(files: FileList, { imported }: Input): FileList {
  const nodes = [...(imported?.deployment.nodes.files.values() ?? [])];
  const dcs = usedDcsSection(...nodes.map(({ values }) => values));
  if (dcs === undefined) return files;
  const unused = FILE_KINDS.filter((kind) => isDcs(kind) && !(dcs in DCS_MODELS[kind].sections));
  if (unused.length === 0) return files;
  return { ...files, kindsNotGiven: files.kindsNotGiven.filter((kind) => !unused.includes(kind)), otherDcs: dcs };
}

async function readSources(options: InputOptions, sources: FoundSources['sources']): Promise<Input> {
  const { url, running, stack: path = sources.stack } = options;
  if (path !== undefined) {
    const text = await readUserText(path, 'a stack file');
    const stack = withoutMode(await parseStack(text, path));
    const stackFile = { path, text };
    if (!running) return { stack, stackFile };
    const substitutes = await options.substitute?.(await withReleases(stack, running));
    return { stack: await withReleases(stack, running, substitutes), running, stackFile };
  }
  const rest = url === undefined ? undefined : restEndpoint(url, options);
  const hosts = options.paths ? undefined : await readTarget({ ...options, readWal });
  const exact = await importWithDefaults({ ...options, ...sources, rest, hosts, packages: options });
  const wal = rest ? await readWal(await discoverCluster(rest), []) : hosts?.wal;
  const stack = await parseImported(exact, options);
  const imported = await applySubstitutes(exact, await options.substitute?.(stack));
  return {
    stack: imported === exact ? stack : await parseImported(imported, options),
    imported,
    running: imported.running,
    wal,
  };
}

async function withReleases(stack: Stack, running: Running, substitutes?: Substitutes): Promise<Stack> {
  const hasProxy = usesSetting(await loadTopology(stack.topology), 'haproxyWorkaround');
  const settings = { ...stack.settings, ...(hasProxy && settingsForRelease(running)) };
  return withNearestPackages({ ...stack, settings }, running, substitutes);
}

/** A fix may change a setting that `replication` stands for. */
function withoutMode({ replication, ...stack }: Stack): Stack {
  return { ...stack, settings: chosenSettings({ replication, settings: stack.settings }) };
}

/** The user's name for a node of the twin. */
export function labelOf({ imported, stack }: Input, node: string): string {
  return imported ? nameMember(node, imported.members) : nameNode(node, stack.nodeNames);
}

/** Returns the deployment of an import, or that which a stack file describes. */
export function findDeployment(input: Input): Deployment {
  const deployment = input.imported?.deployment ?? deployments.get(input) ?? readDeployment(input);
  deployments.set(input, deployment);
  return deployment;
}

const deployments = new WeakMap<Input, Deployment>();

function readDeployment({ stack, stackFile, running }: Input): Deployment {
  const yaml = stackFile && tryPyYaml(stackFile.text);
  return readStackDeployment({
    stack: stack as TwinPart,
    releases: running,
    locate: (path) => yaml && { path: stackFile.path, line: yaml.at(path).line },
  });
}
