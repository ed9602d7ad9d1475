import { basename, dirname, relative, resolve, sep } from 'node:path';
import { DRILL_OPTION } from '../../../cluster/source/facts.js';
import type { Launch } from '../../../cluster/source/source.js';
import { saySame, withoutComments } from '../../file-forms.js';
import { isHaproxy, isOfOtherService, listServerHosts } from '../../programs/haproxy/loose-file.js';
import type { Project } from './deployment-tool.js';
import { OPTION_KEYS, raiseDoubt, type Doubt, type Leave } from './file-list.js';
import type { Candidate, Survey } from './survey.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import { severalClusters } from './clusters.js';

/** Decides about the files that lie in a project's folder, and that its tool does not deploy. */

const NOT_DEPLOYED = 'it is not deployed with this cluster';
/** The kinds that can lead clients to the cluster, or tell its dynamic configuration. */
const MAY_COUNT = /^(haproxy|pgbouncer|keepalived|vipManager|showConfig)$/;

/** Returns the files that count beside the project's own, and leaves the others. */
export function chooseBesideProject(
  files: readonly Candidate[],
  project: Project,
  survey: Survey,
  leave: Leave,
): Candidate[] {
  const chosen = files.filter(
    (file) => MAY_COUNT.test(file.kind) && (file.isNamed || isProxyOfNodes(file, project, survey)),
  );
  const namesNodes = survey.candidates.some(({ kind, isNamed }) => kind === 'patroni' && isNamed);
  for (const file of files.filter((one) => !chosen.includes(one))) {
    const copy = findDeployedCopy(file, project);
    const isIdle = file.draft === 'an example' || file.draft === 'a backup';
    if (copy) leave(file, `it says the same as ${copy}`);
    else if (isIdle) leave(file, file.draft ?? NOT_DEPLOYED);
    // An image may have it as the template of the named files.
    else if (file.kind === 'patroni' && !file.isNamed && namesNodes) leave(file, 'other files are named for the nodes');
    else leave(file, NOT_DEPLOYED, mayCount(file, project, survey) ? askAbout(file) : undefined);
  }
  return chosen;
}

/**
 * Returns the doubt that remains of a file which we cannot read, beside a project. The project tells its own settings,
 * but a proxy may run outside of it.
 */
export function narrowDoubt(file: { path: string }, doubt: Doubt | undefined, project: Project): Doubt | undefined {
  const isOfOtherProxy = ({ affects, option }: Doubt): boolean => affects === 'way' && option === DRILL_OPTION;
  const isAsked = project.deployed.differences.some(isOfOtherProxy) || isOfRole(file, project);
  return doubt && isOfOtherProxy(doubt) && !isAsked ? doubt : undefined;
}

/**
 * A project in a subfolder does not outrank the nodes outside it, unless an address connects them.
 * @throws UsageError `TWO_CLUSTERS` with the paths of each
 */
export function refuseClusterBeside({ tool, used, deployed }: Project, { candidates }: Survey): void {
  const folder = dirname(used[0] ?? '.');
  const ofProject = [...used, ...deployed.launches.flatMap(({ files }) => files.map(({ path }) => path))];
  const outside = candidates.filter(
    ({ path, draft }) =>
      draft === undefined &&
      relative(folder, path).startsWith('..') &&
      !ofProject.some((one) => resolve(one) === resolve(path)),
  );
  const nodes = outside.filter(
    ({ kind, text }) => kind === 'patroni' && placeholderIn(withoutComments(text)) === undefined,
  );
  const dialled = nodes.flatMap(({ text }) => withoutComments(text).match(/[\w.-]+(?=:\d)/g) ?? []);
  const isConnected = deployed.launches.flatMap(listNames).some((name) => dialled.includes(name));
  // A single file may be the one that the project's image is built with.
  if (tool !== 'compose' || nodes.length < 2 || isConnected) return;
  throw severalClusters([{ paths: outside.map(({ path }) => path) }, { paths: [folder] }], []);
}

function askAbout({ kind, path }: Candidate): Doubt {
  const doubt = { ...raiseDoubt(kind), file: path };
  const why = 'assumed: no application connects through its program; name the file to have it tested';
  return doubt.affects === 'way' ? { ...doubt, kind: 'assumed', why } : doubt;
}

/** Whether a project has no HAProxy, and nothing unread that may be one. Those beside it then count as loose files. */
export function showsNoProxy({ deployed: { launches, differences } }: Project): boolean {
  return !launches.some(isHaproxy) && !differences.some(({ affects }) => affects === 'way');
}

/** Whether it is the only HAProxy of the project's nodes: it has each as a server, and nothing else deploys it. */
function isProxyOfNodes(file: Candidate, project: Project, survey: Survey): boolean {
  const servers = listServerHosts(file);
  if (!servers || file.draft !== undefined || isOfRole(file, project) || !showsNoProxy(project)) return false;
  const nodes = project.deployed.launches.filter(({ program }) => program === 'patroni');
  const isServer = (node: Launch): boolean => listNames(node).some((name) => servers.includes(name));
  return nodes.every(isServer) && listNamers(file, survey).length === 0;
}

function mayCount(file: Candidate, project: Project, survey: Survey): boolean {
  if (!MAY_COUNT.test(file.kind) || isOfRole(file, project)) return false;
  if (project.tool === 'ansible' && file.draft !== undefined) return false;
  const words = new Set(withoutComments(file.text).split(/[^\w.-]+/));
  if (project.deployed.launches.flatMap(listNames).some((name) => words.has(name))) return true;
  // The project itself has given it to a service of another cluster.
  if (listNamers(file, survey).some((path) => project.used.includes(path))) return false;
  return !isOfOtherService(file);
}

/** Ansible has run the playbook, and so has decided about the files of its roles. */
function isOfRole({ path }: { path: string }, { tool }: Project): boolean {
  return tool === 'ansible' && path.split(sep).includes('roles');
}

function findDeployedCopy({ kind, text }: Candidate, { deployed }: Project): string | undefined {
  if (!MAY_COUNT.test(kind)) return undefined;
  return deployed.launches
    .flatMap(({ program, files }) => (OPTION_KEYS[program] === kind ? files : []))
    .find((one) => saySame(one.text, text))?.path;
}

/** Returns the YAML files that mention a file, as a Compose file does that mounts it. */
function listNamers({ path }: Candidate, { files }: Survey): string[] {
  const name = basename(path);
  const isNamer = (text: string): boolean =>
    /^(services|- [\w.]+):/m.test(text) && withoutComments(text).includes(name);
  return files.filter(({ text }) => isNamer(text)).map((one) => one.path);
}

function listNames({ host }: Launch): string[] {
  return host ? [host.name, ...host.addresses] : [];
}
