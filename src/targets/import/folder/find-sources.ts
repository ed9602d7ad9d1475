import { basename, resolve } from 'node:path';
import type { Difference } from '../../../cluster/topology/changes.js';
import { UsageError } from '../../../core/errors.js';
import type { Sources } from '../import-stack.js';
import type { Project } from './deployment-tool.js';
import {
  FILE_KINDS,
  OPTION_KEYS,
  raiseDoubt,
  type Doubt,
  type FileKind,
  type FileList,
  type Leave,
} from './file-list.js';
import { LooseChoice } from './loose-files.js';
import { findProject, listProjectFiles } from './projects.js';
import { survey, type Survey } from './survey.js';

export type FileOptions = Partial<Record<FileKind, string | readonly string[] | undefined>> & {
  /** Folders and files, which are known by their content. */
  paths?: readonly string[] | undefined;
  /** The scope of the cluster to read, where they have several. */
  cluster?: string | undefined;
  inventory?: string | readonly string[] | undefined;
  url?: string | undefined;
};

export interface FoundSources {
  /** Those of the options, and those that were found. `stack`: a stack file, where there is nothing else. */
  sources: Pick<Sources, FileKind | 'found' | 'differences' | 'deployed'> & { stack?: string };
  files: FileList;
}

type Left = FileList['left'][number] & { doubt?: Doubt | undefined };

/**
 * Sorts the files at `paths` into the sources of an import. What Compose or Ansible deploys counts first. Without that,
 * each file is known by its content. @throws UsageError where it is not clear which files count, or none does.
 */
export async function findSources(options: FileOptions): Promise<FoundSources> {
  const notes: Left[] = [];
  const leave: Leave = ({ path }, why, doubt) => void notes.push({ path, why, doubt });
  const { paths: roots = [], url } = options;
  const found = survey(roots, leave);
  const project = await askTools(found, options);
  const choice = new LooseChoice(options, leave);
  await choice.makeAmong(project ? [] : found.candidates);
  const taken = [...choice.taken];
  const isTaken = (file: { path: string }): boolean => taken.some(({ path }) => resolve(path) === resolve(file.path));
  if (project) {
    taken.unshift(...(await listProjectFiles(project)).filter((file) => !isTaken(file)));
    for (const file of found.candidates)
      if (file.kind !== 'includer')
        leave(file, file.draft === 'an example' ? file.draft : 'it is not deployed with this cluster');
  }
  const left = notes.filter((file) => !isTaken(file));
  const listed = new Set([...taken, ...left].map(({ path }) => resolve(path)));
  const unlisted = found.paths.filter((path) => !listed.has(resolve(path)));
  const named = unlisted.filter((path) => roots.some((one) => resolve(one) === resolve(path)));
  left.push(...named.map((path) => ({ path, why: "not a file of the cluster's programs" })));
  const lacksNodes =
    left.some(({ doubt }) => doubt?.affects === 'cluster') &&
    !taken.some(({ kind }) => /^(patroni|showConfig|stack)$/.test(kind));
  if (roots.length > 0 && url === undefined && !project && (!choice.hasCluster || lacksNodes))
    throw describeNothing(
      roots,
      [...left, ...taken.map(({ path }) => ({ path, why: 'it shows no Patroni' }))],
      found.hints,
    );
  const drafts = found.candidates.flatMap(({ path, kind, draft, isNamed }) =>
    draft &&
    !isNamed &&
    isTaken({ path }) &&
    ![options[kind as FileKind]].flat().some((one) => one && resolve(one) === resolve(path))
      ? {
          path,
          why: `it is ${draft}, so the deployed file may differ; name the file if it runs as it is`,
          doubt: raiseDoubt(kind),
        }
      : [],
  );
  const differences = [...left, ...drafts].flatMap(describeDoubt);
  const kindsNotGiven = FILE_KINDS.filter(
    (kind) =>
      !taken.some((one) => one.kind === kind) &&
      !project?.deployed.launches.some(({ program }) => OPTION_KEYS[program] === kind),
  );
  return {
    sources: {
      ...choice.sources,
      ...(project ? { deployed: project.deployed } : differences.length > 0 && { differences }),
    },
    files: {
      taken,
      left: left.map(({ path, why }) => ({ path, why })),
      others: unlisted.length - named.length,
      kindsNotGiven,
    },
  };
}

/** A program's option replaces what a tool deploys of that program. No tool is asked where the nodes' files are named. */
async function askTools({ files, candidates }: Survey, options: FileOptions): Promise<Project | undefined> {
  const { paths: roots = [], envFile = [], inventory, cluster } = options;
  const isGiven = (kind: FileKind): boolean => !!options[kind]?.length;
  const namesNodes =
    candidates.some(({ kind, isNamed }) => kind === 'patroni' && isNamed) && !files.every(({ isNamed }) => isNamed);
  if (isGiven('patroni') || namesNodes) return undefined;
  try {
    const project = await findProject({ roots, files, envFile: [envFile].flat(), inventory, cluster });
    const launches = project?.deployed.launches.filter(({ program }) => !isGiven(OPTION_KEYS[program])) ?? [];
    return project && { ...project, deployed: { ...project.deployed, launches } };
  } catch (error) {
    // A running Patroni tells of its nodes itself.
    if (options.url !== undefined && error instanceof UsageError && error.code === 'NOTHING_TO_IMPORT')
      return undefined;
    throw error;
  }
}

function describeDoubt({ path, why, doubt }: Left): Difference[] {
  const name = basename(path);
  return doubt ? [{ at: `${path}:1`, was: name, why: `not read: ${why}`, kind: 'unread', name, ...doubt }] : [];
}

function describeNothing(
  paths: readonly string[],
  all: readonly Left[],
  hints: ReadonlyMap<string, string>,
): UsageError {
  const rank = ({ doubt, path }: Left): number =>
    doubt?.affects === 'cluster' ? 0 : hints.has(path) && !path.includes('.service') ? 1 : 2;
  const left = all.toSorted((a, b) => rank(a) - rank(b));
  const [first] = left;
  const shown = left.slice(0, 5).map(({ path, why }) => `  ${path}: ${why}`);
  const more = left.length > shown.length ? [`  and ${left.length - shown.length} more`] : [];
  const message = `expected a patroni.yml in ${paths.map((path) => (path === '.' ? 'this folder' : path)).join(', ')}, got none${left.length > 0 ? '. Left:' : ''}`;
  const fromHosts = 'Give the patroni.yml of each node as it runs, or read the hosts with --ssh HOSTS.';
  return new UsageError([message, ...shown, ...more].join('\n  '), {
    code: 'NOTHING_TO_IMPORT',
    hint: hints.get(first?.path ?? '') ?? fromHosts,
  });
}
