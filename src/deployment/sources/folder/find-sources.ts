import { resolve } from 'node:path';
import { PROGRAM_KINDS } from '../../registry.js';
import type { Launch } from '../../../cluster/source/source.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { EnvironmentError, UsageError, type Advice } from '../../../core/errors.js';
import type { Sources } from '../import-stack.js';
import type { Project, Repository, DeploymentTool } from './deployment-tool.js';
import {
  FILE_KINDS,
  OPTION_KEYS,
  raiseDoubt,
  type FileKind,
  type FileList,
  type Leave,
  type TakenFile,
} from './file-list.js';
import { offerNodeFiles } from './offer-files.js';
import { isPlainTemplate } from './drafts.js';
import { describeUnreadPatroni, findUnreadDynamicConfig } from './unread-patroni.js';
import { isFile } from './walk.js';
import { describeMisfit, dropPrograms, fillNodes, isNodeConfig, lacksFile, printNodeFiles } from './fill-gaps.js';
import { LooseChoice } from './loose-files.js';
import { listEditFiles } from '../../programs/patroni/config-edits.js';
import { isHaproxy } from '../../programs/haproxy/loose-file.js';
import { chooseBesideProject, refuseClusterBeside, narrowDoubt, showsNoProxy } from './beside-project.js';
import { describeUnread, Ledger, type LeftFile } from './ledger.js';
import { isCustomConf, leavePostgresConf } from './postgres-conf.js';
import { survey, type Candidate, type Survey } from './survey.js';
import { findAnsibleProjects } from '../ansible/find-projects.js';
import { findComposeProjects } from '../compose/find-files.js';
import { findReferencedFiles } from './referenced-files.js';

const TOOLS: readonly DeploymentTool[] = [findComposeProjects, findAnsibleProjects];

export type FileOptions = Partial<Record<FileKind, string | readonly string[] | undefined>> & {
  /** Folders and files, which are known by their content. */
  paths?: readonly string[] | undefined;
  /** The scope of the cluster to read, where they have several. */
  cluster?: string | undefined;
  /** What the command needs before each path, for its hints. */
  pathOption?: '--config';
  inventory?: string | readonly string[] | undefined;
  extraVars?: Repository['extraVars'];
  url?: string | undefined;
  /** It may lie among the cluster's files, and is none of them. */
  answersFile?: string | undefined;
};

export interface FoundSources {
  /** Those of the options, and those that were found. `stack`: a stack file, where there is nothing else. */
  sources: Pick<Sources, FileKind | 'found' | 'proxyUnits' | 'differences' | 'deployed'> & { stack?: string };
  files: FileList;
  /** The files that were left without a question. */
  unused: FileList['left'];
  place?: Project['place'] | undefined;
}

/**
 * Sorts the files at `paths` into the sources of an import. What Compose or Ansible deploys counts first. Without that,
 * each file is known by its content. @throws UsageError where it is not clear which files count, or none does.
 */
export async function findSources(options: FileOptions): Promise<FoundSources> {
  const { paths: roots = [], url } = options;
  const unreadable: Parameters<Leave>[] = [];
  const found = survey(roots, (...note) => void unreadable.push(note));
  const { project, rest } = (await askTools(found, options)) ?? { rest: options };
  const ledger = new Ledger();
  for (const [file, why, doubt] of unreadable)
    ledger.leave(file, why, project ? narrowDoubt(file, doubt, project) : doubt);
  const choice = await chooseFiles(found, project, { given: options, rest }, ledger);
  const { taken } = ledger;
  const hasNodes = taken.some(({ kind }) => /^(patroni|showConfig|stack)$/.test(kind));
  const showsPatroni = hasNodes || choice.hasPatroniVariables;
  for (const path of showsPatroni && !project && url === undefined ? findUnreadDynamicConfig(found, taken) : [])
    ledger.leave(
      { path },
      "it has Patroni's dynamic settings, in a form that cannot be read",
      raiseDoubt('showConfig'),
    );
  for (const file of found.files.filter(({ isNamed }) => isNamed))
    ledger.leave(file, "not a file of the cluster's programs");
  // A document that describes a proxy matters only where the route of the applications is a guess.
  const knowsRoute = taken.some(({ kind }) => /^(haproxy|pgbouncer|keepalived|vipManager)$/.test(kind));
  const left = ledger.left.map((file) => ({
    ...file,
    doubts: file.doubts.filter(({ guess }) => !knowsRoute || guess !== 'route'),
  }));
  const unlisted = found.paths.filter((path) => !ledger.has({ path }));
  const lacksNodes = !hasNodes && left.some(hidesCluster);
  if (roots.length > 0 && url === undefined && !project && (!choice.hasCluster || lacksNodes))
    throw describeNothing(
      roots,
      [...left, ...taken.map(({ path }) => ({ path, why: 'it shows no Patroni', doubts: [] }))],
      found.hints,
    );
  const differences = [
    ...left.flatMap(({ doubts }) => doubts),
    ...(project ? [] : doubtDrafts(found, options, ledger)),
  ];
  // A user who names only a proxy's file asks for Patroni's defaults. In a folder, any other file may have its settings.
  const isAllNamed = left.length === 0 && roots.every(isFile);
  const unread = [...left.map(({ path }) => path), ...unlisted].filter((path) => path !== options.answersFile);
  if (!showsPatroni && !project && url === undefined && !isAllNamed) differences.unshift(describeUnreadPatroni(unread));
  const kindsNotGiven = FILE_KINDS.filter(
    (kind) =>
      !taken.some((one) => one.kind === kind) &&
      !project?.deployed.launches.some(({ program }) => OPTION_KEYS[program] === kind),
  );
  return {
    sources: {
      ...choice.sources,
      ...(project && { deployed: project.deployed }),
      ...(differences.length > 0 && { differences }),
    },
    files: {
      taken,
      left: left.map(({ path, why }) => ({ path, why })),
      others: unlisted.length,
      kindsNotGiven,
    },
    unused: left.filter(({ doubts }) => doubts.length === 0),
    place: project?.place,
  };
}

/** Enters each candidate into the ledger. `rest` are the options that a project has left for loose files. */
async function chooseFiles(
  found: Survey,
  project: Project | undefined,
  { given, rest }: Record<'given' | 'rest', FileOptions>,
  ledger: Ledger,
): Promise<LooseChoice> {
  const ofProject = project ? await listProjectFiles(project) : [];
  const deployed = new Set(ofProject.map(({ path }) => resolve(path)));
  const others = found.candidates.filter(({ path }) => !deployed.has(resolve(path)));
  const loose = others.filter(({ kind }) => kind !== 'postgresConf');
  // Such a file is nothing by itself.
  const whole = loose.filter(({ kind }) => kind !== 'includer');
  const choice = new LooseChoice(rest, ledger.leave);
  const isReplaced = ({ kind, isNamed }: Candidate): boolean => !isNamed && !!given[kind as FileKind]?.length;
  for (const file of project ? whole.filter(isReplaced) : []) ledger.leave(file, 'an option names another');
  const beside = whole.filter((file) => !isReplaced(file));
  await choice.makeAmong(project ? chooseBesideProject(beside, project, found, ledger.leave) : loose);
  const chosen = new Set(choice.taken.map(({ path }) => resolve(path)));
  ledger.take([...ofProject.filter(({ path }) => !chosen.has(resolve(path))), ...choice.taken]);
  const ofPatroni = [
    ...found.candidates.filter((file) => ledger.isTaken(file)),
    ...(project?.deployed.launches.flatMap(({ files }) => files) ?? []),
  ].map(({ text }) => text);
  for (const file of others.filter(({ kind }) => kind === 'postgresConf'))
    if (isCustomConf(file, ofPatroni)) ledger.take([{ path: file.path, kind: 'patroni' }]);
    else ledger.note(leavePostgresConf(file));
  // Any program may have a file of variables.
  for (const file of whole.filter(({ kind }) => kind !== 'envFile')) ledger.leave(file, 'no other file leads to it');
  return choice;
}

/** Returns the doubts about templates and examples that stand in for the files that run. */
function doubtDrafts({ candidates }: Survey, options: FileOptions, ledger: Ledger): Change[] {
  const isGiven = ({ kind, path, isNamed }: Candidate): boolean =>
    isNamed || [options[kind as FileKind]].flat().some((one) => one && resolve(one) === resolve(path));
  return candidates
    .filter((file) => file.draft && !isPlainTemplate(file) && ledger.isTaken(file) && !isGiven(file))
    .map(({ path, kind, draft }) => {
      const why = `it is ${draft}, so the deployed file may differ; name the file if it runs as it is`;
      return describeUnread(path, why, { ...raiseDoubt(kind), file: path });
    });
}

/**
 * Returns the project that a tool deploys, and the options that are left for loose files. Undefined without a project,
 * or if the named files of nodes are not those of its nodes.
 */
async function askTools(
  found: Survey,
  options: FileOptions,
): Promise<{ project: Project; rest: FileOptions } | undefined> {
  const { paths: roots = [], envFile = [], inventory, cluster, extraVars, url } = options;
  const { files, candidates } = found;
  const namesNodes =
    !!options.patroni?.length ||
    (candidates.some(({ kind, isNamed }) => kind === 'patroni' && isNamed) && !files.every(({ isNamed }) => isNamed));
  const named = candidates.flatMap(({ kind, isNamed, path }) => (kind === 'patroni' && isNamed ? path : []));
  const ofOption = [options.patroni ?? []].flat();
  const ofNodes = ofOption.some(isNodeConfig) ? ofOption : [...named, ...ofOption];
  const givenNodes = ofNodes.length > 0 && roots.length > 0 ? await printNodeFiles(ofNodes) : undefined;
  const repository = { givenNodes, roots, files, envFile: [envFile].flat(), inventory, cluster, extraVars };
  const project = await findProject(repository).catch((error: unknown) => {
    // The files of the nodes can be judged without a project that cannot be read.
    if (namesNodes && (error instanceof UsageError || error instanceof EnvironmentError)) return undefined;
    throw error;
  });
  if (!project) return undefined;
  if (!namesNodes && cluster === undefined) refuseClusterBeside(project, found);
  const nodeFiles = listGiven('patroni', project, found, options);
  const deployed = nodeFiles.length > 0 ? await fillNodes(project.deployed, nodeFiles) : project.deployed;
  // The project was read without these files, and an answer to its question must not make us forget it.
  if (!deployed && !project.deployed.unconfigured && lacksFile(project.deployed, 'patroni'))
    throw describeMisfit(project.deployed, nodeFiles);
  const isOfProject = (path: string): boolean => project.used.some((one) => resolve(one) === resolve(path));
  if (!deployed || (namesNodes && nodeFiles.length === 0 && !named.every(isOfProject))) return undefined;
  // A running Patroni tells of its nodes itself.
  if (deployed.unconfigured && url !== undefined) return undefined;
  if (deployed.unconfigured) throw await offerNodeFiles(project, deployed.unconfigured.error, found, options);
  const others = PROGRAM_KINDS.flatMap(({ name }) => {
    const paths = name === 'patroni' ? [] : listGiven(name, project, found, options);
    return paths.length > 0 ? { name, paths } : [];
  });
  const given = Object.fromEntries(others.map(({ name, paths }) => [OPTION_KEYS[name], paths]));
  const replaced = others.map(({ name }) => name);
  const kept = dropPrograms(deployed, replaced);
  const [before, after] = [project.deployed, kept].map(({ launches }) =>
    launches.flatMap((launch) => launch.files.map(({ path }) => path)),
  );
  const used = project.used.filter((path) => !before?.includes(path) || after?.includes(path));
  return {
    project: { ...project, deployed: kept, used },
    rest: { ...options, ...given, patroni: undefined, cluster: undefined },
  };
}

/** A program's option replaces what the project deploys. A file that is only named fills a gap, if there is one. */
function listGiven(
  program: Launch['program'],
  project: Project,
  { candidates }: Survey,
  options: FileOptions,
): string[] {
  const kind = OPTION_KEYS[program];
  const ofOption = [options[kind] ?? []].flat();
  const replaces = program === 'patroni' ? ofOption.some(isNodeConfig) : ofOption.length > 0;
  if (replaces || !lacksFile(project.deployed, program)) return ofOption;
  if (isHaproxy({ program }) && showsNoProxy(project)) return [];
  const used = new Set(project.used.map((path) => resolve(path)));
  const named = candidates.filter((one) => one.kind === kind && one.isNamed && !used.has(resolve(one.path)));
  return [...named.map(({ path }) => path), ...ofOption];
}

function hidesCluster({ doubts }: LeftFile): boolean {
  return doubts.some(({ kind, affects }) => kind === 'unread' && affects === 'cluster');
}

function describeNothing(
  paths: readonly string[],
  all: readonly LeftFile[],
  hints: ReadonlyMap<string, Advice>,
): UsageError {
  const rank = (file: LeftFile): number =>
    hidesCluster(file) ? 0 : hints.has(file.path) && !file.path.includes('.service') ? 1 : 2;
  const left = all.toSorted((a, b) => rank(a) - rank(b));
  const [first] = left;
  const shown = left.slice(0, 5).map(({ path, why }) => `  ${path}: ${why}`);
  const more = left.length > shown.length ? [`  and ${left.length - shown.length} more`] : [];
  const message = `expected a patroni.yml in ${paths.map((path) => (path === '.' ? 'this folder' : path)).join(', ')}, got none${left.length > 0 ? '. Left:' : ''}`;
  const fromHosts = 'Give the patroni.yml of each node as it runs, or read the hosts with --ssh HOSTS.';
  return new UsageError([message, ...shown, ...more].join('\n  '), {
    code: 'NOTHING_TO_IMPORT',
    ...(hints.get(first?.path ?? '') ?? { hint: fromHosts, advises: ['--ssh'] }),
  });
}

/** Returns the cluster that a tool deploys from a repository. @throws UsageError for several, and as the tools. */
async function findProject(repository: Repository): Promise<Project | undefined> {
  const projects: Project[] = [];
  const errors: unknown[] = [];
  for (const tool of TOOLS)
    await tool(repository).then(
      (own) => projects.push(...own),
      (error: unknown) => errors.push(error),
    );
  // A cluster that cannot be read may be the one that the user means.
  if (errors[0] instanceof Error && projects[0])
    errors[0].message += `\n  For the other cluster here, give: ${projects[0].choice}`;
  if (errors.length > 0) throw errors[0];
  if (projects.length < 2) return projects[0];
  const lines = [`expected the files of one cluster, got those of ${projects.length}:`];
  throw new UsageError([...lines, ...projects.map(({ choice }) => `  ${choice}`)].join('\n  '), {
    code: 'TWO_CLUSTERS',
    hint: 'Give one of these lines in place of the folder.',
    advises: [...new Set(projects.flatMap(({ choiceOptions }) => choiceOptions))],
  });
}

/** Returns each file that a project was read from, once. */
async function listProjectFiles({ tool, deployed, used }: Project): Promise<TakenFile[]> {
  const referenced: TakenFile[] = [];
  for (const { program, files, fileSystem } of deployed.launches)
    for (const file of files)
      for (const { path } of await findReferencedFiles(file, fileSystem))
        referenced.push({ path, kind: OPTION_KEYS[program], includedBy: file.path });
  const all: TakenFile[] = [
    ...deployed.launches.flatMap(({ program, files }) =>
      files.map(({ path }) => ({ path, kind: OPTION_KEYS[program] })),
    ),
    ...(deployed.dynamic ? [{ path: deployed.dynamic.path, kind: 'showConfig' as const }] : []),
    ...referenced,
    ...[...used, ...(await listEditFiles(deployed.configCommands ?? []))].map((path) => ({ path, kind: tool })),
  ];
  return all.filter((file, index) => all.findIndex(({ path }) => path === file.path) === index);
}
