import { ENGINE_RESTART_MS } from '../../../cluster/topology/twin/unit.js';
import { basename, posix } from 'node:path';
import { pathOfVariable } from '../../../cluster/components/patroni/node-config.js';
import type { EnvEntry } from '../../../cluster/source/env-file.js';
import { DRILL_OPTION } from '../../../cluster/source/facts.js';
import { keysOf } from '../../file-forms.js';
import { detectProgram } from '../../registry.js';
import { splitLines, type ConfigCommand, type Launch, type SourceFile } from '../../../cluster/source/source.js';
import type { FileLine } from '../../../core/user-text.js';
import { plainName } from '../folder/drafts.js';
import { OUTSIDE } from './boundary.js';
import { askForFile } from '../folder/file-list.js';
import { ContainerFiles } from './container-files.js';
import type { Image } from './dockerfile.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { isModelled, parseImageName, PROGRAMS, type ContainerProgram } from './programs.js';
import type { Unread } from './project-copy.js';
import type { Service } from './read-services.js';
import { OWN_ADDRESS } from './shell-commands.js';
import { Startup, type Process } from './startup.js';

/** A program in a container. */
export interface ContainerLaunch extends Omit<Launch, 'program'> {
  program: ContainerProgram;
  service: Service;
  image: Image;
  /** False if the repository does not have its configuration. `unread` then says why. */
  isConfigured: boolean;
  unread: Unread[];
  used: string[];
}

interface Container {
  service: Service;
  image: Image;
  startup: Startup;
}

/** Commands that start programs which the repository does not name. */
const SUPERVISOR = /^(supervisord|runsvdir|s6-svscan|init|systemd)$|\.(sh|py)$/;
const ENV_FILE = '--env-file FILE';
/** The twin has its own accounts, so their unknown values decide nothing. */
const ACCOUNT = /pass|secret|token|user|pwd|auth/i;

/** Returns the programs that a container starts, and its commands that change the dynamic configuration. */
export async function readContainer(
  service: Service,
  image: Image,
  { hostname, address }: Record<'hostname' | 'address', string>,
): Promise<{ launches: ContainerLaunch[]; edits: ConfigCommand[] }> {
  const { place, config } = service;
  const base = parseImageName(image.base);
  const defaults = {
    HOSTNAME: hostname,
    ...(/^bitnami\w*\/etcd$/.test(base.name) && { ETCD_LISTEN_CLIENT_URLS: `http://0.0.0.0:${USUAL_PORTS.etcd}` }),
  };
  const env: EnvEntry[] = [
    ...Object.entries(defaults).map(([name, value]) => ({ name, value, file: place.path, line: place.line })),
    ...image.env,
    ...service.env,
  ];
  const build = new Startup(new ContainerFiles([...image.copies], service.boundary), new Map(), image.folder);
  for (const run of image.runs) await build.readScript(run);
  const files = new ContainerFiles([...build.files.mounts, ...service.mounts], service.boundary);
  const startup = new Startup(
    files,
    new Map(env.map((entry) => [entry.name, entry])),
    config.working_dir ?? image.folder,
  );
  startup.locals.set(OWN_ADDRESS, { name: OWN_ADDRESS, value: address, file: place.path, line: place.line });
  const argv = [
    ...(service.entrypoint ?? image.entrypoint ?? []),
    ...(service.command ?? (service.entrypoint ? [] : image.command) ?? []),
  ];
  const isFollowed = await startup.follow(argv);
  const passesOn = [...(isFollowed ? [] : argv.slice(0, 2)), ...startup.touched].some(({ text }) =>
    SUPERVISOR.test(basename(text)),
  );
  const isForImage = /^(-|agent$|$)|\.(ya?ml|ini)$/.test(argv[0]?.text ?? '');
  const isProxy = base.program !== undefined && PROGRAMS[base.program].affects === 'way';
  const isMounted = (path: string): boolean => service.mounts.some(({ target }) => `${path}/`.startsWith(`${target}/`));
  startup.touched.push(...build.touched.filter(({ text }) => text.includes('.') && !isMounted(startup.resolve(text))));
  for (const hook of service.hooks) await readHook(hook, startup, service);
  const container = { service, image, startup };
  const processes = [...new Map(startup.processes.map((one) => [one.program, one])).values()];
  const launches = await Promise.all(processes.map((one) => configure(one, container)));
  // An image of Patroni that also runs the DCS has an entrypoint for that, which adds flags.
  const [first] = launches;
  if (
    base.program === 'patroni' &&
    argv[0]?.text === first?.program &&
    !(service.entrypoint ?? image.entrypoint) &&
    first?.files.length === 0 &&
    PROGRAMS[first.program].affects === 'dcs'
  )
    launches[0] = { ...first, isConfigured: false, unread: [describeImage(first)] };
  if (launches.length === 0 && (isForImage || passesOn || isProxy))
    launches.push(...(await inferLaunch(container, isForImage ? argv : undefined)));
  // Swarm restarts a container by default. One with several programs may have its own supervisor.
  const [only] = launches.length === 1 && !passesOn && !service.isPlaced ? launches : [];
  const condition = config.deploy?.restart_policy && (config.deploy.restart_policy.condition ?? 'any');
  const restarts = condition ? condition !== 'none' : (config.restart ?? 'no') !== 'no';
  if (only && !restarts) only.staysDown = { ...place, manager: 'compose' };
  if (only && restarts) only.restartDelayMs = ENGINE_RESTART_MS;
  // An image of Patroni whose start was not read, such as Spilo, may have a supervisor.
  if (only && processes.length === 1) only.restartPolicy = { ...place, restarts };
  return { launches, edits: startup.edits };
}

/** A hook runs beside the programs, so it is not known whether they read a file before or after it is written. */
async function readHook(hook: FileLine, startup: Startup, { boundary }: Service): Promise<void> {
  const { mounts } = startup.files;
  const own = new Startup(new ContainerFiles([...mounts], boundary), new Map(startup.env), startup.resolve('.'));
  await own.readScript(hook);
  const written = own.files.mounts.slice(mounts.length).map(({ target }) => ({ ...hook, text: target }));
  startup.touched.push(...own.touched, ...written);
  startup.opaque.push(...own.opaque);
  startup.edits.push(...own.edits);
}

/** Returns what Spilo's variables say of a node's identity and DCS. All else that Spilo writes stays unread. */
function translateSpilo({ env, place }: Service, hostname: string): EnvEntry[] {
  const own = {
    NAME: hostname,
    RESTAPI_CONNECT_ADDRESS: `${hostname}:${USUAL_PORTS.rest}`,
    POSTGRESQL_CONNECT_ADDRESS: `${hostname}:${USUAL_PORTS.postgres}`,
  };
  return [
    ...Object.entries(own).map(([name, value]) => ({ name, value, file: place.path, line: place.line })),
    ...env.filter(({ name }) => /^(SCOPE|(ETCD3?|ZOOKEEPER|CONSUL)_(HOSTS?|URL))$/.test(name)),
  ].map((entry) => ({ ...entry, name: `PATRONI_${entry.name}` }));
}

/**
 * Returns the program of a container whose command names none, as its image, variables or files suggest it.
 * `given` are the arguments for the image's own entrypoint, unless the container starts with something else.
 */
async function inferLaunch(container: Container, given: FileLine[] | undefined): Promise<ContainerLaunch[]> {
  const args = given ?? [];
  const { service, image, startup } = container;
  const [{ name, program: named }, env] = [parseImageName(image.base), [...startup.env.values()]];
  if (given && named && PROGRAMS[named].images?.test(name))
    return [await configure({ program: named, args, env }, container)];
  if (name.includes('spilo')) env.unshift(...translateSpilo(service, startup.env.get('HOSTNAME')?.value ?? ''));
  const paths = startup.files.mounts.flatMap(({ target }) => [target, ...(named ? startup.files.list(target) : [])]);
  const found = new Map<string, SourceFile & { program: ContainerProgram }>();
  for (const path of paths) {
    const file = await startup.files.read(path).catch(() => undefined);
    const program = file && detectProgram({ name: plainName(path), text: file.text, keys: keysOf(file.text) });
    if (file && program) found.set(file.path, { ...file, program });
  }
  const isNode = startup.env.has('PATRONI_NAME') || [...found.values()].some((file) => file.program === 'patroni');
  const program = named ?? (isNode ? 'patroni' : [...found.values()][0]?.program);
  if (program === undefined) return [];
  const own = [...found.values()].filter((file) => file.program === program);
  const launch = await configure({ program, args, env }, container, own.length === 1 ? own : []);
  const hasHiddenFile = launch.files.length === 0 && !startup.env.has('PATRONI_CONFIGURATION');
  return [
    {
      ...launch,
      hasHiddenFile,
      unread: [{ ...describeImage(launch), changesSettings: hasHiddenFile }, ...launch.unread],
    },
  ];
}

function describeImage({ service, image, program }: ContainerLaunch): Unread {
  const name = (!image.dockerfile && basename(parseImageName(image.base).name)) || service.name;
  const why = `it starts ${program} in its own way, and may write or overrule the configuration`;
  return { ...service.place, name: `image ${name}`, why, ...doubtFile(program), maySetVariables: true };
}

/** Returns the scope of a doubt about a program's own file, which a copy from the running container answers. */
function doubtFile(program: ContainerProgram): Pick<Unread, 'overrules' | 'option'> {
  return { overrules: [program], ...(isModelled(program) && { option: askForFile(program) }) };
}

/** Finds the files that a process reads, and all that may overrule them. `likely` count if its arguments name none. */
async function configure(process: Process, container: Container, likely: SourceFile[] = []): Promise<ContainerLaunch> {
  const { program, env } = process;
  const { service, image, startup } = container;
  const { ending, variables, file: usual } = PROGRAMS[program];
  const named = listConfigPaths(process).map((path) => startup.resolve(path));
  const paths = named.length > 0 || usual === undefined ? named : [usual];
  const found = await Promise.all(
    paths.map(async (path) => {
      const file = await startup.files.read(path);
      return file ? [file] : startup.files.readAll(startup.files.list(path).filter((one) => ending?.test(one)));
    }),
  );
  const files = named.length === 0 && likely.length > 0 ? likely : found.flat();
  const missing = named.find((_path, index) => found[index]?.length === 0);
  const hasVariables =
    program === 'patroni'
      ? env.some(({ name }) => /^PATRONI_(SCOPE|CONFIGURATION)$/.test(name))
      : variables !== undefined;
  const isConfigured = missing === undefined && (files.length > 0 || hasVariables);
  const targets = [...paths, ...files.flatMap(({ deployedAt }) => deployedAt ?? [])];
  const describe = ({ args }: Process): string => args.map(({ text }) => text).join();
  const writers = [
    ...startup.touched.filter(({ text }) => targets.some((one) => text.includes(one) || startup.resolve(text) === one)),
    ...startup.opaque,
    ...startup.processes.flatMap((one) =>
      one.program === program && describe(one) !== describe(process) ? (one.args[0] ?? service.place) : [],
    ),
  ];
  const withheld = [...(image.isWithheld ? ['Dockerfile'] : []), ...startup.files.withheld];
  const unread: Unread[] = [
    ...withheld.map((name) => ({ ...service.place, name, why: OUTSIDE })),
    ...writers.slice(0, 1).map((word) => ({
      ...word,
      name: basename(word.path),
      why: `a command may write or overrule the configuration of ${program}`,
      ...doubtFile(program),
      changesSettings: startup.touched.some((one) => one === word),
      maySetVariables: startup.opaque.length > 0,
    })),
    ...(isConfigured
      ? []
      : [
          {
            ...service.place,
            name: service.name,
            why: `no mount and no COPY gives it ${missing ?? `a configuration of ${program}`}`,
            ...doubtFile(program),
          },
        ]),
    ...service.unread,
    ...findVolatileData(process, service, files),
    ...findUnknownValues(process, files, service).map((one) => ({ ...doubtFile(program), ...one })),
  ];
  const used = [image.dockerfile ?? [], startup.scripts, env.map(({ file }) => file)].flat();
  return {
    ...process,
    service,
    image,
    files,
    isConfigured,
    unread,
    used,
    fileSystem: startup.files,
    release: findRelease(program, image),
    compose: { name: service.name, options: service.options, takesVariable: (name) => takesVariable(service, name) },
    watchdogDevice: service.mayHaveWatchdog ? undefined : 'not-passed',
  };
}

/** A twin keeps a node's data when the node restarts, while a tmpfs does not. */
function findVolatileData(
  { program, env }: Process,
  { config, place }: Service,
  files: readonly SourceFile[],
): Unread[] {
  const variable = env.findLast(({ name }) => name === 'PATRONI_POSTGRESQL_DATA_DIR')?.value;
  const data = variable ?? /^ +data_dir: *["']?([^\s"']+)/m.exec(files.map(({ text }) => text).join('\n'))?.[1];
  const mounts = (config.volumes ?? []).flatMap(({ type, target }) => (type === 'tmpfs' ? target : []));
  const isVolatile = [...mounts, ...(config.tmpfs ?? [])].some((one) =>
    `${data}/`.startsWith(posix.join(one.replace(/:.*/, ''), '/')),
  );
  return program === 'patroni' && isVolatile
    ? [{ ...place, name: 'tmpfs', why: 'the node loses its data whenever it stops', option: DRILL_OPTION }]
    : [];
}

function listConfigPaths({ program, args, env }: Process): string[] {
  const { option } = PROGRAMS[program];
  const words = args.flatMap(({ text }) => (text.startsWith('-') ? text.split(/=(.*)/, 2) : text));
  if (!option) return words.filter((word) => !word.startsWith('-')).slice(-1);
  const variable = env.filter(({ name }) => name === PROGRAMS[program].fileVariable).map(({ value }) => value);
  return [...words.filter((_word, index) => option.test(words[index - 1] ?? '')), ...variable];
}

/** Whether an env file reaches the container with this name: Compose lacks the variable, or a whole `env_file`. */
function takesVariable({ config, env, mounts, unread }: Service, name: string): boolean {
  const texts = [JSON.stringify([config, mounts.map(({ source }) => source)]), ...env.map(({ value }) => value)];
  return texts.some((text) => text.includes(`{{ ${name} }}`)) || unread.some(({ option }) => option === ENV_FILE);
}

function findUnknownValues({ program, args, env }: Process, files: readonly SourceFile[], service: Service): Unread[] {
  const isRead = ({ name }: EnvEntry): boolean =>
    PROGRAMS[program].variables?.test(name) ?? files.some(({ text }) => text.includes(name));
  const lines = [
    ...args,
    ...env
      .filter(isRead)
      .flatMap(({ name, value, file, line }) =>
        splitLines({ path: file, text: `${name}=${value}`, origins: [{ path: file, line }] }),
      ),
    ...files.flatMap(splitLines),
  ];
  return lines.flatMap((line): Unread[] => {
    const [, before = '', unknown, literal = ''] = /^([^#]*?)(?:\{\{ (\w+) \}\}|\$\{(\w+))/.exec(line.text) ?? [];
    // An argument of a command, such as a backup tool's stanza, changes no setting.
    if (ACCOUNT.test(before + (unknown ?? literal)) || /_command["']?: *["']?[\w/]/.test(before)) return [];
    if (unknown) {
      const why = 'the repository does not have its value';
      return [{ ...line, name: unknown, why, ...(takesVariable(service, unknown) && { option: ENV_FILE }) }];
    }
    const key = /(\w+):/.exec(before)?.[1]?.toUpperCase();
    const isOverruled = env.some(({ name }) => pathOfVariable(name) && (name === literal || name.endsWith(`_${key}`)));
    const why = 'no command is seen to replace it, and Patroni does not';
    return literal && program === 'patroni' && !isOverruled && !/_command/.test(before)
      ? [{ ...line, name: literal, why }]
      : [];
  });
}

function findRelease(program: ContainerProgram, { base, runs }: Image): string | undefined {
  if (program === 'patroni')
    return /\bpatroni(?:\[[^\]]*\])?["']?==(\d+\.\d+\.\d+)/.exec(runs.map(({ text }) => text).join())?.[1];
  const { name, release } = parseImageName(base);
  // The tags of other images may count the image's own versions.
  const isOfProgram = PROGRAMS[program].images?.test(name) || PROGRAMS[program].tagged?.test(`${name}:${release}`);
  return isOfProgram && release?.includes('.') ? release : undefined;
}
