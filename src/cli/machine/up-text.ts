import { isIPv6 } from 'node:net';
import { isAbsolute } from 'node:path';
import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { unsharedPorts } from '../../cluster/topology/ports.js';
import { NotPossibleError } from '../../core/errors.js';
import { formatFlags, shellQuoted } from '../../core/shell.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { targetsOf, type Targets } from '../../run/load/targets.js';
import { cell, columns, wrap } from '../../verdict/report/terminal/text.js';
import { inspectAccess, listApplicationUrls, type Access } from './stack-access.js';
import type { KeptOptions } from '../../run/stack/kept-stack.js';
import { describeTls, formatPath, type TlsFiles } from './up-tls.js';

const WIDTH = 80;

/** A longer name of a node gets a line of its own. */
const LONGEST_NAME = 12;

/** The leader, the containers with their ports, and the commands to go on with. `state` ends the first sentence. */
export function describeRunningStack(access: Access, state: string): string {
  const { cluster, containers, leader, passwordFile, tls, scenario } = access;
  const name = cluster.composeProject;
  const witness = patroniNodes(cluster).find((node) => node.name !== leader)?.name;
  const container = leader === null ? undefined : containers[leader];
  const commands: Record<string, string[]> = {
    'Connect, or watch writes as an application sees them': [
      formatLogin(passwordFile, tls),
      ...clientCommands(routesFor(cluster)),
    ],
    [`It has TLS for ${tls?.servers.join(', ')}. Read it with`]: tls ? describeTls(cluster, tls) : [],
    'Break it from another terminal, with a scenario or with your tests':
      scenario === undefined
        ? []
        : [
            ...(scenario === null ? [] : [`patroni-chaos run ${formatScenario(scenario)} --attach ${name}`]),
            `PATRONI_CHAOS_ATTACH=${name} npx vitest run`,
          ],
    // A node that has only just started cannot list them yet.
    'Or kill the leader by hand, start it again, and list the members': container
      ? [
          `docker kill ${container}`,
          `docker start ${container}`,
          `docker exec ${containers[witness ?? ''] ?? container} patronictl list`,
        ]
      : [],
    'Print this again, or remove the cluster with its data': [
      `patroni-chaos up --show ${name}`,
      `patroni-chaos down ${name}`,
    ],
  };
  return [
    ...wrap(`${name} ${state}. ${describeLeader(access)}`, WIDTH),
    '',
    ...listContainers(access),
    ...(scenario === undefined ? [] : describeTaken(cluster.nodes, unsharedPorts(cluster.topology))),
    ...formatSections(commands),
    '',
  ].join('\n');
}

/** Writes the logins of a stack that `--keep` has left running, and returns how to connect to it. */
export async function describeKeptStack(kept: Cluster): Promise<string> {
  const access = await inspectAccess(await connectEngine(), { cluster: kept });
  const { cluster, containers, leader, passwordFile, tls } = access;
  const container = containers[leader ?? patroniNodes(cluster)[0]?.name ?? ''];
  const [psql] = clientCommands(routesFor(cluster));
  const commands = {
    'Connect with psql': psql === undefined ? [] : [formatLogin(passwordFile, tls), psql],
    'Connect an application': psql === undefined ? [] : [listApplicationUrls(cluster).connectionString],
    "List the members, or read a node's log": [`docker exec ${container} patronictl list`, `docker logs ${container}`],
    'Remove it, with its data': [`patroni-chaos down ${cluster.composeProject}`],
  };
  const title = `The test cluster is still running. ${describeLeader(access)}`;
  return ['', ...wrap(title, WIDTH), ...formatSections(commands), ''].join('\n');
}

function describeLeader({ leader }: Access): string {
  return `${leader ?? 'No node'} is the leader.`;
}

function formatScenario(scenario: string): string {
  return isAbsolute(scenario) ? formatPath(scenario) : shellQuoted(scenario);
}

function formatLogin(passwordFile: string, tls: TlsFiles | undefined): string {
  return tls ? `. ${formatPath(tls.loginFile)}` : `export PGPASSFILE=${formatPath(passwordFile)}`;
}

/** Each title with its commands. A title without commands is left out. */
function formatSections(commands: Record<string, string[]>): string[] {
  const sections = Object.entries(commands).filter(([, { length }]) => length > 0);
  return sections.flatMap(([title, lines]) => ['', `${title}:`, ...lines.map(fitCommand)]);
}

function listContainers({ cluster: { nodes }, containers }: Access): string[] {
  const hosts = new Set(nodes.flatMap(({ ports }) => [...ports.values()].map(({ host }) => host)));
  const isClosed = (host: string): boolean => hosts.size > 1 && host === '127.0.0.1';
  const open = [...hosts].filter((host) => !isClosed(host));
  const names = nodes.map(({ name }) => name);
  const ofName = Math.max(4, ...names.map(columns).filter((width) => width <= LONGEST_NAME));
  const ofContainer = Math.max(...Object.values(containers).map(({ length }) => length));
  const format = (name: string, container: string, ports: string): string =>
    `  ${cell(name, ofName)}  ${container.padEnd(ofContainer)}  ${ports}`.trimEnd();
  const rows = nodes.flatMap(({ name, ports }) => {
    const pairs = [...ports.values()].map(
      ({ container, host, port }) => `${container} → ${port}${isClosed(host) ? '*' : ''}`,
    );
    const [first = '', ...more] = wrap(pairs.join(', '), WIDTH - ofName - ofContainer - 6, pairs);
    const isLong = columns(name) > ofName;
    return [
      ...(isLong ? [`  ${name}`] : []),
      format(isLong ? '' : name, containers[name] ?? '', first),
      ...more.map((line) => format('', '', line)),
    ];
  });
  const legend = open.length < hosts.size ? ["  * only on 127.0.0.1 of the engine's machine"] : [];
  return [format('node', 'container', `port → port on ${open.join(', ')}`), ...rows, ...legend];
}

/** The options of `up` that choose the stack, as a command line has them. */
export function formatStackOptions(options: KeptOptions): string {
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
