import { isIPv6 } from 'node:net';
import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { unsharedPorts } from '../../cluster/topology/ports.js';
import { NotPossibleError } from '../../core/errors.js';
import { formatFlags, shellQuoted } from '../../core/shell.js';
import { formatDuration } from '../../core/units.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { targetsOf, type Targets } from '../../run/load/targets.js';
import { DEFAULT_TOPOLOGY } from '../../scenario/file/schema.js';
import { wrap } from '../../verdict/report/terminal/text.js';
import { findLeader, listApplicationUrls, nameContainers, writePasswordFile } from './stack-access.js';
import type { UpCommandOptions } from './stacks.js';
import { describeTls, formatPath, writeTlsFiles, type TlsFiles } from './up-tls.js';

const WIDTH = 80;

/** What `up` tells of its stack. */
interface RunningStack {
  cluster: Cluster;
  /** By the name of their node. */
  containers: Record<string, string>;
  leader: string | null;
  upMs: number;
  passwordFile: string;
  tls: TlsFiles | undefined;
  options: UpCommandOptions;
}

/** The leader, the containers with their ports, and the commands to go on with. */
export function describeRunningStack(stack: RunningStack): string {
  const { cluster, containers, leader, upMs, passwordFile, tls } = stack;
  const container = leader === null ? undefined : containers[leader];
  const commands: Record<string, string[]> = {
    'Connect, or watch writes as an application sees them': [
      formatLogin(passwordFile, tls),
      ...clientCommands(routesFor(cluster)),
    ],
    [`It has TLS for ${tls?.servers.join(', ')}. Read it with`]: tls ? describeTls(cluster, tls) : [],
    'Break it from another terminal, with a scenario or with your tests': [
      formatRun(stack.options, cluster.composeProject),
      'PATRONI_CHAOS_ATTACH=1 npx vitest run',
    ],
    'Or kill the leader by hand, start it again, and list the members': container
      ? [`docker kill ${container}`, `docker start ${container}`, `docker exec ${container} patronictl list`]
      : [],
    'Remove it, with its data': [`patroni-chaos down ${cluster.composeProject}`],
  };
  return [
    `${cluster.composeProject} is up after ${formatDuration(upMs)}. ${leader ?? 'No node'} is the leader.`,
    '',
    ...listContainers(stack),
    ...describeTaken(cluster.nodes, unsharedPorts(cluster.topology)),
    ...formatSections(commands),
    '',
  ].join('\n');
}

/** Writes the logins of a stack that `--keep` has left running, and returns how to connect to it. */
export async function describeKeptStack(cluster: Cluster): Promise<string> {
  const passwordFile = writePasswordFile(cluster);
  const login = formatLogin(passwordFile, writeTlsFiles(cluster, passwordFile));
  const [containers, leader] = await Promise.all([nameContainers(await connectEngine(), cluster), findLeader(cluster)]);
  const container = containers[leader ?? patroniNodes(cluster)[0]?.name ?? ''];
  const [psql] = clientCommands(routesFor(cluster));
  const commands = {
    'Connect with psql': psql === undefined ? [] : [login, psql],
    'Connect an application': psql === undefined ? [] : [listApplicationUrls(cluster).connectionString],
    "List the members, or read a node's log": [`docker exec ${container} patronictl list`, `docker logs ${container}`],
    'Remove it, with its data': [`patroni-chaos down ${cluster.composeProject}`],
  };
  const title = `The test cluster is still running. ${leader ?? 'No node'} is the leader.`;
  return ['', title, ...formatSections(commands), ''].join('\n');
}

function formatLogin(passwordFile: string, tls: TlsFiles | undefined): string {
  return tls ? `. ${formatPath(tls.loginFile)}` : `export PGPASSFILE=${formatPath(passwordFile)}`;
}

/** Each title with its commands. A title without commands is left out. */
function formatSections(commands: Record<string, string[]>): string[] {
  const sections = Object.entries(commands).filter(([, { length }]) => length > 0);
  return sections.flatMap(([title, lines]) => ['', `${title}:`, ...lines.map(fitCommand)]);
}

function listContainers({ cluster: { nodes }, containers }: RunningStack): string[] {
  const hosts = new Set(nodes.flatMap(({ ports }) => [...ports.values()].map(({ host }) => host)));
  const isClosed = (host: string): boolean => hosts.size > 1 && host === '127.0.0.1';
  const open = [...hosts].filter((host) => !isClosed(host));
  const width = Math.max(...Object.values(containers).map(({ length }) => length));
  const rows = nodes.flatMap(({ name, ports }) => {
    const pairs = [...ports.values()].map(
      ({ container, host, port }) => `${container} → ${port}${isClosed(host) ? '*' : ''}`,
    );
    const lines = wrap(pairs.join(', '), WIDTH - width - 4, pairs);
    return lines.map((line, index) => [index === 0 ? (containers[name] ?? name) : '', line]);
  });
  const legend = open.length < hosts.size ? [['', "* only on 127.0.0.1 of the engine's machine"]] : [];
  return [['container', `its port → port on ${open.join(', ')}`], ...rows, ...legend].map(([left = '', right]) =>
    `  ${left.padEnd(width)}  ${right}`.trimEnd(),
  );
}

/** `run` has all options of `up` but two. For those, the scenario itself has to name the stack. */
function formatRun(options: UpCommandOptions, name: string): string {
  const isUsual = (options.topology ?? DEFAULT_TOPOLOGY) === DEFAULT_TOPOLOGY && !options.tls;
  const shared = formatStackOptions({ ...options, for: undefined, topology: undefined, tls: undefined });
  const scenario = shellQuoted(options.for ?? (isUsual ? 'leader-kill' : 'SCENARIO_FOR_THIS_STACK'));
  return `patroni-chaos run ${scenario} --attach ${name} ${shared}`.trimEnd();
}

/** The options of `up` that choose the stack, as a command line has them. */
export function formatStackOptions(options: Omit<UpCommandOptions, 'json'>): string {
  const { stack, topology, profile, replication, tls, suite, patroniSource, data, extension, locale } = options;
  const versions = Object.entries(options.versions ?? {}).map(([program, from]) => `${program}=${from}`);
  const packages = { suite, versions, patroniSource, extension, locale };
  return formatFlags({
    for: options.for,
    config: options.config,
    stack,
    set: options.set,
    topology,
    profile,
    replication,
    tls,
    data,
    ...packages,
  });
}

/** Breaks a long command before an option, so that it can still be pasted. */
function fitCommand(command: string): string {
  if (command.length <= WIDTH - 2) return `  ${command}`;
  const lines: string[] = [];
  for (const part of command.split(/ (?=-)/)) {
    const last = lines.at(-1);
    if (last !== undefined && `${last} ${part} \\`.length <= WIDTH) lines.splice(-1, 1, `${last} ${part}`);
    else lines.push(`${last === undefined ? '  ' : '    '}${part}`);
  }
  return lines.join(' \\\n');
}

/** A route for writes, by its name in the topology. */
interface NamedRoute {
  name: string;
  readWrite: Targets['readWrite'];
}

/** The routes of a stack that this machine has a way to, that of the load first; none without a way to that one. */
function routesFor(cluster: Cluster): NamedRoute[] {
  const [first = '', ...others] = Object.keys(cluster.topology.routes);
  const load = reachable(cluster, [first]);
  if (!load) return [];
  const beside = others.flatMap((name) => reachable(cluster, [first, name])?.routes ?? []);
  return [{ name: first, readWrite: load.readWrite }, ...beside];
}

function reachable(cluster: Cluster, routes: string[]): Targets | null {
  try {
    return targetsOf(cluster, routes);
  } catch (error) {
    if (error instanceof NotPossibleError && error.code === 'NO_WAY_TO_BRIDGE') return null;
    throw error;
  }
}

/** How psql reaches the cluster on its first route, and hatest on all of them side by side. */
export function clientCommands(routes: readonly NamedRoute[]): string[] {
  const [first] = routes;
  if (!first) return [];
  const { hosts, targetSessionAttrs, user, database } = first.readWrite;
  const list = (of: 'host' | 'port') => hosts.map((one) => one[of]).join(',');
  const wanted = hosts.length === 1 ? '' : `PGTARGETSESSIONATTRS=${targetSessionAttrs} `;
  const psql = `${wanted}psql -h ${list('host')} -p ${list('port')} -U ${user} ${database}`;
  const hatest = `patroni-chaos hatest ${hatestTargets(routes)} --user ${user} --dbname ${database}`;
  return [psql, hatest];
}

function hatestTargets(routes: readonly NamedRoute[]): string {
  const [only, ...others] = routes.flatMap(({ readWrite }) => readWrite.hosts);
  if (only && others.length === 0) return `${only.port} --host ${only.host}`;
  return routes
    .map(({ name, readWrite }) => {
      const hosts = readWrite.hosts.map(({ host, port }) => `${isIPv6(host) ? `[${host}]` : host}:${port}`);
      return `--route ${name}=${hosts.join(',')}`;
    })
    .join(' ');
}

/** "4711 is taken on this machine: use 24991", for each port that could not be published under its own number. */
export function describeTaken(nodes: readonly Pick<StackNode, 'ports'>[], own: readonly number[]): string[] {
  return nodes
    .flatMap(({ ports }) => [...ports.values()])
    .filter(({ container, port }) => own.includes(container) && port !== container)
    .map(({ container, port }) => `  ${container} is taken on this machine: use ${port}`);
}
