import { homedir } from 'node:os';
import { basename, dirname, join, posix, relative, resolve } from 'node:path';
import { execa } from 'execa';
import type { Container } from '../../../cluster/source/container.js';
import { variablesOf, type EnvEntry } from '../../../cluster/source/env-file.js';
import type { SourceLine } from '../../../cluster/source/origin.js';
import type { SourceFile } from '../../../cluster/source/source.js';
import { EnvironmentError, UsageError } from '../../../core/errors.js';
import { findProgram } from '../../../core/programs.js';
import { shownPath } from '../../../core/shown-path.js';
import { withTemporaryFolder } from '../../../core/temporary-folder.js';
import { timeout } from '../../../core/timeouts.js';
import type { FileLine } from '../../../core/user-text.js';
import { isFile } from '../folder/walk.js';
import type { Boundary } from './boundary.js';
import type { Mount } from './container-files.js';
import { ProjectCopy, UNSET, type Definition, type Unread } from './project-copy.js';
import { getChild, INVALID, type Tree } from './yaml-tree.js';
import { parseAnswer } from '../../../core/json.js';
import { maskComposeError } from '../../../infra/docker/compose-file.js';

/** A service as `docker compose config` prints it. */
interface ServiceConfig {
  image?: string;
  build?: {
    context?: string;
    dockerfile?: string;
    dockerfile_inline?: string;
    target?: string;
    args?: Record<string, string | null>;
  };
  command?: string[] | null;
  entrypoint?: string[] | null;
  environment?: Record<string, string | null>;
  volumes?: { type: string; source?: string; target: string; volume?: { subpath?: string } }[];
  tmpfs?: string[];
  configs?: { source: string; target?: string }[];
  secrets?: ServiceConfig['configs'];
  networks?: Record<string, { aliases?: string[]; ipv4_address?: string; ipv6_address?: string } | null>;
  network_mode?: string;
  ports?: { target: number; published?: string; host_ip?: string }[];
  links?: string[];
  external_links?: string[];
  extra_hosts?: string[] | Record<string, unknown>;
  dns?: string[];
  hostname?: string;
  domainname?: string;
  restart?: string;
  /** The commands of its hooks, by `LINE:PATH`. */
  labels?: Record<string, string>;
  container_name?: string;
  working_dir?: string;
  profiles?: string[];
  deploy?: { replicas?: number; placement?: { constraints?: string[] }; restart_policy?: { condition?: string } };
  scale?: number;
}

interface Config extends Partial<Record<'configs' | 'secrets', Record<string, { file?: string; content?: string }>>> {
  name: string;
  services?: Record<string, ServiceConfig>;
  networks?: ComposeProject['networks'];
  volumes?: ComposeProject['volumes'];
}

/** A service whose values know their lines. */
export interface Service {
  name: string;
  place: SourceLine;
  config: ServiceConfig;
  /** The folder of its build, if the repository has that. */
  context: string | undefined;
  env: EnvEntry[];
  entrypoint: FileLine[] | undefined;
  command: FileLine[] | undefined;
  /** The scripts of `post_start`. */
  hooks: FileLine[];
  /** A Dockerfile that stands within the Compose file. */
  inlineDockerfile: FileLine | undefined;
  mounts: Mount[];
  ports: Container['ports'];
  /** Swarm may put its containers on several hosts. */
  isPlaced: boolean;
  /** The unset variables whose defaults it takes. */
  defaults: string[];
  boundary: Boundary;
  mayHaveWatchdog: boolean;
  /** As in `ComposeService`. */
  options: string[];
  unread: Unread[];
}

export interface ComposeProject {
  name: string;
  services: Service[];
  networks: Record<string, { name?: string; external?: unknown } | null>;
  volumes: Record<string, { name?: string } | null>;
  /** Those of COMPOSE_PROFILES. */
  profiles: string[];
  used: string[];
  unread: Unread[];
}

/** Asks Compose for the services of these files. @throws UsageError `COMPOSE_FILE`, EnvironmentError `COMPOSE_MISSING` */
export function readServices(
  paths: readonly string[],
  envFiles: readonly string[],
  boundary: Boundary,
): Promise<ComposeProject> {
  return withTemporaryFolder(async (root) => {
    const [copy, folder] = [new ProjectCopy(root, envFiles, boundary), dirname(paths[0] ?? '')];
    const variableFiles = envFiles.length > 0 ? envFiles : [join(folder, '.env')].filter(isFile);
    const args = ['--profile', '*'];
    for (const path of variableFiles) args.push('--env-file', await copy.addEnvFile(path));
    for (const path of paths) args.push('--file', await copy.addFile(path, folder));
    // Compose makes the project's name of the folder's Latin letters and digits.
    if (!/[a-z\d]/i.test(basename(resolve(folder)))) args.push('--project-name', 'project');
    const config = await runConfig(args, { root, folder: copy.locate(folder), path: paths[0] ?? '' });
    const findOriginal = (path = ''): string | undefined =>
      path.startsWith(root) ? join(folder, relative(copy.locate(folder), path)) : undefined;
    const options = [
      ...paths.flatMap((path) => ['-f', shownPath(path)]),
      ...envFiles.flatMap((path) => ['--env-file', shownPath(path)]),
    ];
    return {
      name: config.name,
      services: Object.keys(config.services ?? {}).map((name) => ({
        ...locateService(name, config, copy, findOriginal),
        options,
      })),
      networks: config.networks ?? {},
      volumes: config.volumes ?? {},
      profiles: variablesOf(copy.variables)['COMPOSE_PROFILES']?.split(/ *, */) ?? [],
      used: [...copy.trees.keys(), ...variableFiles],
      unread: copy.unread,
    };
  });
}

async function runConfig(
  args: string[],
  { root, folder, path }: Record<'root' | 'folder' | 'path', string>,
): Promise<Config> {
  const env = {
    PATH: process.env['PATH'],
    PWD: folder,
    HOME: homedir(),
    DOCKER_CONFIG: process.env['DOCKER_CONFIG'] ?? join(homedir(), '.docker'),
    // Compose would take these from the repository's .env.
    DOCKER_HOST: `unix://${root}/none`,
    DOCKER_CONTEXT: '',
    OTEL_EXPORTER_OTLP_ENDPOINT: '',
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: '',
  };
  const { stdout, stderr, failed, timedOut, code } = await execa(
    findProgram('docker') ?? 'docker',
    ['compose', ...args, 'config', '--no-consistency', '--format', 'json'],
    { cwd: root, env, extendEnv: false, stdin: 'ignore', reject: false, timeout: timeout('engineAnswer') },
  );
  const restore = (_key: string, value: unknown): unknown =>
    typeof value === 'string' ? value.replaceAll('$$', '$').replaceAll(UNSET, '{{ $1 }}') : value;
  if (!failed) return parseAnswer(stdout, 'Docker Compose', restore) as Config;
  if (timedOut || code === 'ENOENT' || /not a docker command|unknown (command|flag)/.test(stderr))
    throw new EnvironmentError(
      `cannot read ${path}: Docker Compose v2 ${timedOut ? 'does not answer' : 'is missing'}`,
      {
        code: 'COMPOSE_MISSING',
        hint: 'Install Compose, which needs no engine for this. Or name the files of the cluster in place of the folder.',
      },
    );
  const shown = maskComposeError(stderr.replaceAll(root, ''));
  throw new UsageError(`${path}:1:1: expected a file that Docker Compose accepts, got: ${shown}`, INVALID);
}

function locateService(
  name: string,
  all: Config,
  copy: ProjectCopy,
  findOriginal: (path?: string) => string | undefined,
): Omit<Service, 'options'> {
  const config = all.services?.[name] ?? {};
  const withBases = (own: Definition): Definition[] => {
    const base = copy.definitions.find((one) => one.name === own.base?.name && one.tree.path === own.base.path);
    return [...(base && base !== own ? withBases(base) : []), own];
  };
  const definitions = copy.definitions.filter((one) => one.name === name).flatMap(withBases);
  const { path = '', line = 1 } = definitions.find((one) => one.name === name)?.tree ?? {};
  const findLast = (...keys: string[]): Tree | undefined =>
    definitions.flatMap((one) => getChild(one.tree, ...keys) ?? []).at(-1);
  const locateWords = (key: 'command' | 'entrypoint'): FileLine[] | undefined => {
    const tree: Tree = findLast(key) ?? { path, line };
    let offset = 0;
    return config[key]?.map((text) => {
      const start = text.split(/[=\s]/)[0] ?? '';
      const found = tree.lines?.findIndex((one, index) => index >= offset && one.split(/[=\s"',[\]]/).includes(start));
      offset = Math.max(offset, found ?? 0);
      return { path: tree.path, line: tree.line + offset, text };
    });
  };
  const mountAll = (key: 'configs' | 'secrets', folder: string): Mount[] =>
    (config[key] ?? []).map(({ source, target = source }) => {
      const { file, content } = all[key]?.[source] ?? {};
      const tree = [...copy.trees.values()].flatMap((one) => getChild(one, key, source, 'content') ?? []).at(-1);
      return {
        target: posix.resolve(folder, target),
        source: tree && content ? embedFile(content, tree) : findOriginal(file),
      };
    });
  // A named volume starts with what the image has at its place.
  const binds = (config.volumes ?? []).filter(({ type, source }) => type === 'bind' || source?.includes('{{'));
  const [portsTree = { path, line }, inline] = [findLast('ports'), findLast('build', 'dockerfile_inline')];
  const isPlaced = definitions.some((one) => one.isPlaced);
  const ports = (config.ports ?? []).map(({ published, target, host_ip: address = '' }) => ({
    path: portsTree.path,
    line: portsTree.line,
    published: Number(published) || undefined,
    target,
    address: address.replace(/^0\.0\.0\.0$/, ''),
  }));
  return {
    name,
    config,
    place: { path, line },
    boundary: copy.boundary,
    context: findOriginal(config.build?.context),
    env: Object.entries(config.environment ?? {}).map(([key, value]) => ({
      ...(locateVariable(key, definitions, copy.variables) ?? { file: path, line }),
      name: key,
      value: value ?? `{{ ${key} }}`,
    })),
    entrypoint: locateWords('entrypoint'),
    command: locateWords('command'),
    hooks: Object.entries(config.labels ?? {}).map(([at, text]) => ({
      path: at.replace(/^\d+:/, ''),
      line: Number.parseInt(at),
      text,
    })),
    inlineDockerfile: inline && {
      path: inline.path,
      line: findFirstLine(inline),
      text: config.build?.dockerfile_inline ?? '',
    },
    ports: isPlaced || definitions.some((one) => one.hasUnknownPorts) ? undefined : ports,
    isPlaced,
    defaults: definitions.flatMap((one) => one.defaults),
    mounts: [
      ...binds.map(({ source, target }) => ({ target, source: findOriginal(source) })),
      ...mountAll('configs', '/'),
      ...mountAll('secrets', '/run/secrets'),
    ].toSorted((a, b) => a.target.length - b.target.length),
    mayHaveWatchdog: definitions.some((one) => one.mayHaveWatchdog),
    unread: definitions.flatMap(({ unread }) => unread),
  };
}

/** A value that only passes on a variable is edited where that variable is set. */
function locateVariable(
  name: string,
  definitions: readonly Definition[],
  variables: readonly EnvEntry[],
): Pick<EnvEntry, 'file' | 'line' | 'isBlock'> | undefined {
  const own = definitions
    .flatMap(({ tree }) => getChild(tree, 'environment') ?? [])
    .flatMap(({ keys, items }) => keys?.get(name) ?? items?.findLast(({ text }) => text?.split('=')[0] === name) ?? [])
    .at(-1);
  const isBare = !own || own.text === name || own.literal === 'null';
  const passed = isBare ? name : /^(?:\w+=)?\$\{?(\w+)(?:[-:?][^}]*)?\}?$/.exec(own.text ?? '')?.[1];
  const entry = (own ? variables : definitions.flatMap(({ env }) => env)).findLast((one) => one.name === passed);
  if (entry) return { file: entry.file, line: entry.line };
  return own && { file: own.path, line: findFirstLine(own), ...(own.lines?.[0]?.startsWith('|') && { isBlock: true }) };
}

function findFirstLine({ line, lines }: Tree): number {
  return line + Number(/^[|>]/.test(lines?.[0] ?? ''));
}

/** Returns a text that stands within a Compose file as a file of its own. */
function embedFile(text: string, tree: Tree): SourceFile {
  const origins = text.split('\n').map((_line, index) => ({ path: tree.path, line: findFirstLine(tree) + index }));
  return { path: tree.path, text, origins, renderedBy: 'Compose' };
}
