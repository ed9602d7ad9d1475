import { basename, dirname, join, resolve } from 'node:path';
import { variablesOf } from '../../../cluster/source/env-file.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { UsageError } from '../../../core/errors.js';
import { shellQuoted } from '../../../core/shell.js';
import { readProgramText } from '../../../core/user-text.js';
import { DEFAULT_FILES, withOverride } from '../../../infra/docker/compose-file.js';
import { findDifferingPrograms } from '../compare-twins.js';
import type { Project, Repository } from '../folder/deployment-tool.js';
import type { Boundary } from './boundary.js';
import { describeDefaults, findExample } from './defaults.js';
import { parseComposeEnv } from './env-files.js';
import type { ComposeFile } from './find-files.js';
import { parseImageName, PROGRAMS } from './programs.js';
import { describeDeployment, findPlace, describeUnread, isNode, readClusters, type Cluster } from './read-clusters.js';
import { readServices, type Service } from './read-services.js';
import { getChild, parseTree, type Tree } from './yaml-tree.js';

type Choice = Cluster &
  Pick<Project, 'choice' | 'choiceOptions'> & {
    /** Reads its project with one more Compose file on top. */
    readMerged: (path: string) => Promise<Cluster[]>;
    /** The cluster as that reading has it, without the differences that were added later. */
    asRead: Cluster;
  };

const isDefault = ({ path }: ComposeFile): boolean => DEFAULT_FILES.includes(basename(path));

/** Whether Compose takes another default file of the same folder. */
function isOutranked(file: ComposeFile, all: readonly ComposeFile[]): boolean {
  const better =
    isDefault(file) && !file.isNamed ? DEFAULT_FILES.slice(0, DEFAULT_FILES.indexOf(basename(file.path))) : [];
  return all.some(
    ({ path, showsPatroni }) => showsPatroni && better.some((name) => path === join(dirname(file.path), name)),
  );
}

/**
 * Returns the clusters of these Compose files. Files that the command line names count first, then what
 * `docker compose up` starts in the given folder, then all others. @throws as readServices and describeDeployment
 */
export async function readProjects(
  all: readonly ComposeFile[],
  { envFile, cluster, givenNodes }: Repository,
  boundary: Boundary,
): Promise<Project[]> {
  const files = all.filter((file) => !isOutranked(file, all));
  const rank = (file: ComposeFile): number =>
    file.isNamed ? 0 : !isDefault(file) ? 3 : dirname(file.below) === '.' ? 1 : 2;
  const [found, read, errors] = [[] as Choice[], new Set<string>(), [] as UsageError[]];
  for (const file of files.toSorted((a, b) => rank(a) - rank(b))) {
    const own = read.has(file.path) ? [] : await listMergedFiles(file, files, envFile, boundary);
    if (!files.some((one) => one.showsPatroni && own.includes(one.path))) continue;
    // A named file without nodes adds to the folder's project, as that of its DCS or proxy does.
    const added = files.filter((one) => one.isNamed && !one.showsPatroni && !read.has(one.path));
    const paths = [...new Set([...own, ...added.map(({ path }) => path)])];
    if (!file.isNamed && found.some((one) => overrides(file, one))) continue;
    try {
      const project = await readServices(paths, envFile, boundary);
      const others = files.filter(({ path }) => !project.used.includes(path));
      const clusters = await readClusters(
        project,
        (image) => findBuilder(image, others, envFile, boundary),
        givenNodes,
      );
      const readAgain = async (merged: readonly string[], variables: readonly string[]): Promise<Cluster[]> =>
        readClusters(
          await readServices(merged, variables, boundary),
          (image) => findBuilder(image, others, variables, boundary),
          givenNodes,
        );
      const readWith = (example: string): Promise<Cluster[]> => readAgain(paths, [example]);
      for (const path of project.used) read.add(path);
      for (const one of clusters.filter(({ scope }) => (cluster ?? scope) === scope))
        found.push({
          ...one,
          differences: [
            ...one.differences,
            ...(await describeDefaults(one, envFile.length > 0 ? undefined : findExample(paths, boundary), readWith)),
          ],
          asRead: one,
          readMerged: (path) => readAgain([...paths, path], envFile),
          choiceOptions: clusters.length > 1 ? ['--cluster'] : [],
          choice: [...paths, ...(clusters.length > 1 ? ['--cluster', one.scope] : [])].map(shellQuoted).join(' '),
        });
    } catch (error) {
      if (!(error instanceof UsageError) || rank(file) < 2) throw error;
      errors.push(error);
    }
    if (rank(file) < 2 && found.some(({ launches }) => launches.filter(isNode).length > 1)) break;
  }
  if (errors[0] && found.length < 2) throw errors[0];
  const isPart = ({ used: [first = ''] }: Choice): boolean => found.some(({ used }) => used.indexOf(first) > 0);
  const projects: Project[] = [];
  for (const one of joinHosts(found.filter((choice) => !isPart(choice))))
    projects.push({
      tool: 'compose',
      choice: one.choice,
      choiceOptions: one.choiceOptions,
      place: findPlace(one),
      used: [
        ...one.used,
        ...one.launches.flatMap((launch) => [...launch.used, ...launch.files.map(({ path }) => path)]),
      ],
      deployed: describeDeployment({ ...one, differences: [...one.differences, ...(await findAdditions(one, files))] }),
    });
  return projects;
}

/** Returns the service that builds an image, if only one of these files has such a service. */
async function findBuilder(
  image: string,
  files: readonly ComposeFile[],
  envFile: readonly string[],
  boundary: Boundary,
): Promise<Service | undefined> {
  const name = image.replace(/:latest$/, '');
  const builders = files.flatMap((file) =>
    listServices(file)
      .filter(([, { keys }]) => keys?.has('build') && keys.get('image')?.text?.replace(/:latest$/, '') === name)
      .slice(0, 1)
      .map(([service]) => ({ service, path: file.path })),
  );
  const [only, second] = builders;
  const project =
    only && !second ? await readServices([only.path], envFile, boundary).catch(() => undefined) : undefined;
  return project?.services.find((one) => one.name === only?.service);
}

/** Returns the files that Compose merges with this one, in their order. */
async function listMergedFiles(
  file: ComposeFile,
  all: readonly ComposeFile[],
  envFile: readonly string[],
  boundary: Boundary,
): Promise<string[]> {
  const folder = dirname(file.path);
  const beside = all.filter(({ path }) => dirname(path) === folder);
  const named = all.filter((one) => one.isNamed && (beside.includes(one) || !one.showsPatroni || !file.showsPatroni));
  if (file.isNamed && named.length > 1) return named.map(({ path }) => path);
  const variableFiles = envFile.length > 0 ? envFile : [join(folder, '.env')].filter((path) => boundary.hasFile(path));
  const variables = await Promise.all(
    variableFiles.map(async (path) => parseComposeEnv(await readProgramText(path, 'an env file'), path)),
  );
  const listed = variablesOf(variables.flat())
    ['COMPOSE_FILE']?.split(/[:;]/)
    .map((name) => join(folder, name));
  if (listed && (isDefault(file) || listed[0] === file.path)) return listed;
  if (isDefault(file)) return withOverride(resolve(file.path)).map((path) => join(folder, basename(path)));
  return [...(isOverride(file) ? beside.filter(isDefault).slice(0, 1) : []), file].map(({ path }) => path);
}

/** Whether a file has a service that cannot run without another file; with `names`, one of those. */
function isOverride(file: ComposeFile, names?: readonly string[]): boolean {
  return listServices(file).some(
    ([name, { keys }]) =>
      (names?.includes(name) ?? true) && !['image', 'build', 'extends'].some((key) => keys?.has(key)),
  );
}

function overrides(file: ComposeFile, { launches, used }: Cluster): boolean {
  const services = launches.map(({ service }) => service.name);
  return dirname(file.path) === dirname(used[0] ?? '') && isOverride(file, services);
}

/** Whether a file beside a project has its services once more. Another cluster's file may share the names of its DCS and proxy. */
function redefines(file: ComposeFile, { launches, used }: Cluster): boolean {
  const names = launches.flatMap((one) => (isNode(one) || !file.showsPatroni ? one.service.name : []));
  return dirname(file.path) === dirname(used[0] ?? '') && listServices(file).some(([name]) => names.includes(name));
}

function listServices({ path, text }: ComposeFile): [name: string, definition: Tree][] {
  try {
    return [...(getChild(parseTree(path, text), 'services')?.keys ?? [])];
  } catch {
    return [];
  }
}

/** Projects of one node each, with one scope, are the hosts of one cluster. The names of services mean nothing there. */
function joinHosts(all: readonly Choice[]): readonly Choice[] {
  const [first, second] = all;
  if (
    !first ||
    !second ||
    all.some(({ scope, launches }) => scope !== first.scope || launches.filter(isNode).length > 1)
  )
    return all;
  const why = 'no file says on which hosts these projects run together';
  const assumption = describeUnread({ path: second.used[0] ?? '', line: 1, name: 'projects', why });
  return [
    {
      ...first,
      launches: all.flatMap(({ launches }) =>
        launches.map((launch) => ({ ...launch, host: undefined, container: undefined })),
      ),
      configCommands: all.flatMap(({ configCommands }) => configCommands),
      differences: [assumption, ...all.flatMap(({ differences }) => differences)],
      used: all.flatMap(({ used }) => used),
    },
  ];
}

/** Returns the other Compose files that change a cluster's services, or that have a program which it lacks. */
async function findAdditions(cluster: Choice, files: readonly ComposeFile[]): Promise<Change[]> {
  const { launches, used } = cluster;
  if (files.some(({ path, isNamed }) => isNamed && path === used[0]) && files.some(({ isNamed }) => !isNamed))
    return [];
  const additions: Change[] = [];
  for (const file of files.filter(({ path }) => !used.includes(path))) {
    const { path, text } = file;
    const programs = [...text.matchAll(/^ *image: *["']?([^\s"']+)/gm)].flatMap(
      ([, image = '']) => parseImageName(image).program ?? [],
    );
    const lacking = programs.find((program) => !file.showsPatroni && !launches.some((one) => one.program === program));
    const why = 'it may add to the project; name the Compose files that you use';
    const unread = { path, line: 1, name: basename(path), why };
    if (overrides(file, cluster) || redefines(file, cluster)) {
      // A file that can run alone may be meant to replace the project, and not to add to it.
      if (!isOverride(file)) additions.push(describeUnread(unread));
      else if (await hasEffect(path, cluster)) additions.push({ ...describeUnread(unread), file: path });
    } else if (lacking) additions.push({ ...describeUnread(unread, PROGRAMS[lacking].affects), file: path });
  }
  return additions;
}

/** Whether the project makes another twin with this file on top. Limits of CPU, labels and logging change nothing. */
async function hasEffect(path: string, { asRead, readMerged }: Choice): Promise<boolean> {
  try {
    const merged = (await readMerged(path)).find(({ scope }) => scope === asRead.scope);
    return !merged || (await findDifferingPrograms(describeDeployment(asRead), describeDeployment(merged))).length > 0;
  } catch (error) {
    if (error instanceof UsageError) return true;
    throw error;
  }
}
