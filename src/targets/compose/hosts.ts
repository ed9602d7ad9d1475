import { EnvironmentError } from '../../core/errors.js';
import type { Engine } from '../../infra/docker/engine.js';
import type { Remote } from '../../infra/remote/remote.js';
import { remotesOf } from '../../infra/remote/remotes.js';
import type { Host } from '../inspect/connect.js';
import { programNamed, surveyHost, type HostProgram, type HostSurvey } from '../inspect/survey.js';
import { addressOf, environmentOf, namesOf, type ProjectContainer } from './containers.js';
import { reachOf } from './reach.js';

/** A running container of a project, read as a host is. */
export interface ContainerHost extends Host {
  container: ProjectContainer;
}

/** The pid of a program that is known only from the engine's list. */
export const UNKNOWN_PID = 0;

/** Returns running containers as hosts, each with its programs. Only reads. */
export function openContainers(engine: Engine, containers: readonly ProjectContainer[]): Promise<ContainerHost[]> {
  return Promise.all(containers.map((container) => openContainer(engine, container, containers)));
}

async function openContainer(
  engine: Engine,
  container: ProjectContainer,
  all: readonly ProjectContainer[],
): Promise<ContainerHost> {
  const { id, service, inspected } = container;
  const ref = { via: 'docker', id } as const;
  const asRoot = remotesOf(engine, { runId: '' }).remoteOf(ref);
  const survey = await findPrograms(runAs(asRoot, ''), container, await listCommands(engine, id), all);
  // Root without capabilities cannot read the files of the container's own user, nor that user those of `sudo`.
  const remote = runAs(asRoot, survey.programs.some(({ user }) => user === 'root') ? 'root' : '');
  const owner = all.find((one) => inspected.HostConfig.NetworkMode === `container:${one.id}`) ?? container;
  const reach: Host['reach'] = ({ port }) => {
    const found = reachOf(owner, port, engine);
    return found
      ? Promise.resolve(found)
      : Promise.reject(new EnvironmentError(`${service} does not publish port ${port}`));
  };
  const isScaled = all.some((one) => one !== owner && one.service === owner.service);
  const names = namesOf(owner).filter((name) => name !== '' && name !== owner.service);
  return {
    ...survey,
    container,
    name: isScaled ? owner.inspected.Name.replace(/^\//, '') : owner.service,
    addresses: [...new Set([...survey.addresses, ...names])],
    ref,
    remote,
    login: { isRoot: true, serverAddress: addressOf(owner), serverPort: 0, clientAddress: '', bootId: id },
    reach,
    tunnel: reach,
  };
}

/** The command lines of a container's own processes, as the engine lists them; undefined where its host has no `ps`. */
async function listCommands({ docker }: Engine, id: string): Promise<string[] | undefined> {
  const listing = docker.getContainer(id).top({ ps_args: '-eo pid,args' }) as Promise<{ Processes?: string[][] }>;
  const listed = await listing.catch(() => undefined);
  return listed?.Processes?.map((columns) => joinWords(columns).replace(/^\d+ /, ''));
}

/**
 * Surveys a container as any host, unless the engine lists no program of a cluster there. The engine's list supplies
 * what the survey cannot see, as in an image without a shell.
 */
async function findPrograms(
  remote: Remote,
  container: ProjectContainer,
  commands: readonly string[] | undefined,
  all: readonly ProjectContainer[],
): Promise<HostSurvey & Pick<Host, 'lacksShell'>> {
  const mayHavePrograms = commands?.some((command) => programNamed(command.split(' '))) ?? true;
  const inside = mayHavePrograms ? await surveyContainer(remote).catch(() => undefined) : undefined;
  const survey = inside?.programs.length ? inside : undefined;
  let own = survey?.programs ?? [];
  // With shared pids, the survey also sees the programs of other containers. The engine does not list those.
  if (commands && sharesPids(container, all)) own = own.filter(({ argv }) => commands.includes(joinWords(argv)));
  const programs = own.map((program) => fillHidden(program, container));
  for (const command of commands ?? []) {
    const argv = command.split(' ');
    const name = programNamed(argv);
    // A postmaster matters only for its data directory, which the list does not have.
    if (name !== undefined && name !== 'postmaster' && !programs.some((one) => one.name === name))
      programs.push(assumeProgram(container, name, argv));
  }
  return { addresses: [], listeners: [], ...survey, programs, lacksShell: !survey && !inside?.nested };
}

/** Whether the processes of other containers, or those of the engine's machine, can be seen in it. */
function sharesPids({ id, inspected }: ProjectContainer, all: readonly ProjectContainer[]): boolean {
  return !!inspected.HostConfig.PidMode || all.some((one) => one.inspected.HostConfig.PidMode === `container:${id}`);
}

function joinWords(words: readonly string[]): string {
  return words.join(' ').trim().replaceAll(/\s+/g, ' ');
}

/** A process that has dropped its privileges, as HAProxy does, hides its variables and its directory. */
function fillHidden(program: HostProgram, container: ProjectContainer): HostProgram {
  if (program.executable !== '' || program.name === 'postmaster') return program;
  return { ...program, environment: environmentOf(container), directory: container.inspected.Config.WorkingDir };
}

/** A program that cannot be looked into is taken to have the user, the variables and the directory of its container. */
export function assumeProgram(container: ProjectContainer, name: HostProgram['name'], argv: string[]): HostProgram {
  const { Config, State } = container.inspected;
  return {
    name,
    pid: UNKNOWN_PID,
    user: Config.User,
    argv,
    environment: environmentOf(container),
    directory: Config.WorkingDir,
    executable: '',
    startedAtMs: Date.parse(State.StartedAt),
    listens: [],
  };
}

/** `stat` calls a user without an account UNKNOWN. Such a process has the number that the container was given. */
function runAs(remote: Remote, usual: string): Remote {
  return {
    ...remote,
    exec: (argv, { user = usual, ...options } = {}) =>
      remote.exec(argv, { ...options, user: user === 'UNKNOWN' ? '' : user }),
  };
}

/** In an image without `setpriv`, only a process's own user sees its variables. */
async function surveyContainer(remote: Remote): Promise<HostSurvey> {
  const survey = await surveyHost(remote);
  const programs = survey.programs.map(async (program) => {
    if (program.executable !== '') return program;
    const own = await surveyHost(runAs(remote, program.user)).catch(() => undefined);
    return own?.programs.find(({ pid }) => pid === program.pid) ?? program;
  });
  return { ...survey, programs: await Promise.all(programs) };
}
