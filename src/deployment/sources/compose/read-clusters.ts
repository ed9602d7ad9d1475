import { isIPv4 } from 'node:net';
import { isHaproxy } from '../../../cluster/topology/programs/program.js';
import { PROXY_NAMES } from '../../../cluster/components/router-models.js';
import type { ProxyContainer } from '../read-source.js';
import { servesDatabase } from '../../programs/haproxy/collect.js';
import { variablesOf } from '../../../cluster/source/env-file.js';
import { NODES_OPTION } from '../../../cluster/source/facts.js';
import { formatList } from '../../../core/words.js';
import { withoutComments } from '../../file-forms.js';
import type { ConfigCommand, DcsAgent, Launch, SourceHost } from '../../../cluster/source/source.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { UsageError } from '../../../core/errors.js';
import { formatFlags } from '../../../core/shell.js';
import { OTHER_PROXY, UNKNOWN_PROXY, type Project } from '../folder/deployment-tool.js';
import { askForFile } from '../folder/file-list.js';
import { findOtherProxy } from '../folder/other-proxies.js';
import { describeContainer, findNetworkOwner } from './container-facts.js';
import { ContainerFiles } from './container-files.js';
import { readImage, type Image } from './dockerfile.js';
import { isModelled, parseImageName, PROGRAMS } from './programs.js';
import type { Unread } from './project-copy.js';
import { readContainer, type ContainerLaunch } from './read-container.js';
import type { ComposeProject, Service } from './read-services.js';
import { findOutsiders, isPlainPostgres } from './outsiders.js';
import { pinToMachines } from './placement.js';

/** The containers of one Patroni cluster. */
export interface Cluster {
  scope: string;
  launches: ContainerLaunch[];
  configCommands: ConfigCommand[];
  differences: Change[];
  used: string[];
  place: NonNullable<Project['place']>;
}

/** More than a twin can have, so that the import still refuses a larger number. */
const MOST_REPLICAS = 20;

const ONE_NODE: Omit<Unread, 'path' | 'line' | 'name'> = {
  why: 'the project has one node, and other hosts may run more',
  option: NODES_OPTION,
};

export const isNode = ({ program }: ContainerLaunch): boolean => program === 'patroni';

/** Returns the Patroni clusters that `docker compose up` starts. `findBuilder` is asked for images that it does not build. */
export async function readClusters(
  project: ComposeProject,
  findBuilder: (image: string) => Promise<Service | undefined>,
  givenNodes = '',
): Promise<Cluster[]> {
  const containers = [];
  const proxies: Service[] = [];
  for (const service of project.services) {
    const { image: name, build, hostname, ...config } = service.config;
    const builder = build ? service : project.services.find((one) => one.config.build && one.config.image === name);
    const image = await readImage(builder ?? (await findBuilder(name ?? '')) ?? service);
    const container = describeContainer(service, project);
    if (await runsOtherProxy(service, image)) proxies.push(service);
    for (let index = 1; index <= Math.min(config.scale ?? config.deploy?.replicas ?? 1, MOST_REPLICAS); index += 1) {
      const host = describeHost(service, index, project);
      // Docker chooses the address unless it is fixed. The rules know that one of 198.18.0.0/15 is made up.
      const address =
        host?.addresses.find((one) => isIPv4(one)) ?? `198.18.${project.services.indexOf(service) % 256}.${index}`;
      const { launches, edits } = await readContainer(service, image, {
        hostname: hostname ?? host?.name ?? '{{ HOSTNAME }}',
        address,
      });
      if (host && launches.some((one) => printLaunch(one).includes(address)))
        host.addresses = [...new Set([...host.addresses, address])];
      containers.push({
        profiles: config.profiles ?? [],
        edits,
        plainHost: launches.length === 0 && isPlainPostgres(service) ? host : undefined,
        launches: launches.map((one) => ({ ...one, host, container })),
      });
    }
  }
  const isActive = (own: string[], active: string[]): boolean =>
    own.length === 0 || active.some((one) => one === '*' || own.includes(one));
  const ofNodes = containers.filter(({ launches }) => launches.some(isNode)).map(({ profiles }) => profiles);
  // Where every node needs a profile, the cluster is what that profile starts.
  const chosen = ofNodes.some((own) => isActive(own, project.profiles)) ? [] : (ofNodes[0]?.slice(0, 1) ?? []);
  const active = containers.filter(({ profiles }) => isActive(profiles, [...project.profiles, ...chosen]));
  pinToMachines(active.flatMap(({ launches }) => launches));
  const idle = containers.filter((one) => !active.includes(one)).flatMap(({ launches }) => launches);
  const started = active.flatMap(({ launches }) => launches);
  const plain = containers.flatMap(({ plainHost }) => plainHost ?? []);
  const outsiders = await findOutsiders(started, plain, printLaunch);
  const differences = [
    ...outsiders.values(),
    ...project.unread.map((one) => describeUnread(one)),
    ...proxies
      .filter(({ config }) => isActive(config.profiles ?? [], project.profiles))
      .map(({ place, name }) => describeUnread({ ...place, name, ...UNKNOWN_PROXY }, 'way')),
    ...idle.map(({ service: { place, name }, program }): Change => ({
      ...describeUnread(
        { ...place, name, why: 'its profile is not in COMPOSE_PROFILES', option: '--env-file FILE' },
        PROGRAMS[program].affects,
      ),
      kind: chosen.length > 0 ? 'unread' : 'unused',
    })),
  ];
  return splitByScope(
    started.filter((launch) => !outsiders.has(launch)),
    givenNodes,
  ).map((cluster, _index, { length }) => ({
    ...cluster,
    configCommands: active.flatMap(({ edits, launches }) => {
      const node = launches.find(isNode);
      if (node) return cluster.launches.includes(node) ? edits : [];
      // Another container may mean any cluster of the project.
      return edits.map((edit) => ({ ...edit, isConditional: edit.isConditional || length > 1 }));
    }),
    differences,
    used: [...project.used, ...[...outsiders.keys()].flatMap(({ files }) => files.map(({ path }) => path))],
    place: {
      compose: project.used[0] ?? '',
      cluster: length > 1 ? cluster.scope : undefined,
      map:
        length > 1 ? [...new Set(cluster.launches.filter(isNode).map(({ service }) => `patroni=${service.name}`))] : [],
    },
  }));
}

async function runsOtherProxy({ config, mounts, boundary }: Service, image: Image): Promise<boolean> {
  const [command] = [
    ...(config.entrypoint ?? []),
    ...(config.command ?? []),
    ...[...(image.entrypoint ?? []), ...(image.command ?? [])].map(({ text }) => text),
  ];
  if ([image.base, config.image, command].some((one) => OTHER_PROXY.test(one ?? ''))) return true;
  const files = new ContainerFiles(mounts, boundary);
  const paths = mounts
    .flatMap(({ target }) => [target, ...files.list(target)])
    .filter((path) => /\.(conf|toml|ya?ml|cnf)$/.test(path));
  const found = await files.readAll(paths).catch(() => []);
  return found.some(({ deployedAt = '', text }) => findOtherProxy(deployedAt, text));
}

/** Undefined on the network of the Docker host, whose addresses only the programs' own files tell. */
function describeHost(service: Service, index: number, project: ComposeProject): SourceHost | undefined {
  const { name, config } = findNetworkOwner(service, project);
  if (config.network_mode === 'host') return undefined;
  const container = config.container_name ?? `${project.name}-${name}-${index}`;
  if ((config.scale ?? config.deploy?.replicas ?? 1) > 1) return { name: container, addresses: [] };
  const networks = Object.values(config.networks ?? {}).flatMap((one) => [
    one?.ipv4_address,
    one?.ipv6_address,
    ...(one?.aliases ?? []),
  ]);
  const links = project.services.flatMap((one) => one.config.links ?? []).map((link) => link.split(':'));
  const addresses = [
    ...networks,
    config.hostname,
    container,
    ...links.map(([to, alias]) => (to === name ? alias : undefined)),
  ];
  return { name, addresses: [...new Set(addresses)].flatMap((one) => (one && one !== name ? one : [])) };
}

function printLaunch({ files, args = [], env, program }: ContainerLaunch): string {
  const variables = env.filter(({ name }) => PROGRAMS[program].variables?.test(name) ?? name !== 'HOSTNAME');
  return [
    ...[...files, ...args].map(({ text }) => withoutComments(text)),
    ...variables.map(({ name, value }) => `${name}=${value}`),
  ].join('\n');
}

function mentions(launch: ContainerLaunch, { host }: ContainerLaunch, more = ''): boolean {
  const words = `${printLaunch(launch)}\n${more}`.split(/[^\w.-]+/);
  return !host || [host.name, ...host.addresses].some((name) => words.includes(name));
}

function splitByScope(all: readonly ContainerLaunch[], givenNodes: string): Pick<Cluster, 'scope' | 'launches'>[] {
  const findScope = (node: ContainerLaunch): string =>
    variablesOf(node.env)['PATRONI_SCOPE'] ?? /(?:^|=)scope: *["']?([^\s"']+)/m.exec(printLaunch(node))?.[1] ?? '';
  const nodes = all.filter(isNode);
  const groups = [...new Set(nodes.map(findScope))].map((scope) => ({
    scope,
    own: nodes.filter((node) => findScope(node) === scope),
  }));
  // One node with another scope is a mistake, which the rules name, unless it is a standby cluster.
  const most = groups.find(({ own }) => own.length > 1 && own.length === nodes.length - 1);
  const isMistake = most && !nodes.some((node) => printLaunch(node).includes('standby_cluster'));
  // A node whose file is missing shows no scope, and is no cluster of its own.
  const [named, second] = groups.filter(({ scope, own }) => scope !== '' || own.some(({ files }) => files.length > 0));
  const only = isMistake ? most : second ? groups.find(({ scope }) => scope.includes('{{')) : named;
  return (only ? [{ ...only, own: nodes }] : groups).map(({ scope, own }) => {
    const belongs = (launch: ContainerLaunch): boolean => {
      const { program, isConfigured } = launch;
      if (isNode(launch)) return own.includes(launch);
      if (PROGRAMS[program].affects === 'dcs') {
        const listed = all.filter(
          (one) => one.program === program && own.some((node) => mentions(node, one, givenNodes)),
        );
        const isUsed = own.some((node) =>
          new RegExp(`(^ *|PATRONI_)${program}3?[:_]`, 'im').test(`${printLaunch(node)}\n${givenNodes}`),
        );
        const isPeer = listed.some((one) => one === launch || mentions(one, launch) || mentions(launch, one));
        return isUsed && (listed.length === 0 || isPeer || !!PROGRAMS[program].hasAgents);
      }
      if (
        isHaproxy(program) &&
        isConfigured &&
        !servesDatabase(launch.files) &&
        !own.some((node) => mentions(launch, node))
      )
        return false;
      return own.some((node) => mentions(launch, node)) || !nodes.some((node) => mentions(launch, node));
    };
    return { scope, launches: all.filter(belongs) };
  });
}

export function describeUnread(
  { path, line, name, why, option, overrules, changesSettings }: Unread,
  affects: Change['affects'] = 'cluster',
): Change {
  return {
    at: `${path}:${line}`,
    was: name,
    why: `not read: ${why}`,
    kind: 'unread',
    affects,
    name: name.replaceAll(' ', '-'),
    ...(option && { option }),
    ...(overrules && { overrules }),
    ...(changesSettings && { changesSettings }),
  };
}

/** Undefined unless one project on one engine has all nodes. */
export function findPlace({ launches, place }: Cluster): Project['place'] {
  const services = launches.filter(isNode).map(({ service }) => service);
  const projects = new Set(services.map(({ options }) => options.join()));
  return services.length > 1 && projects.size === 1 && !services.some(({ isPlaced }) => isPlaced) ? place : undefined;
}

/** A copy of a node's file does not show the variables that its image or a script may set. */
function describeVariables(nodes: readonly ContainerLaunch[]): Change[] {
  const cause = nodes.flatMap(({ unread }) => unread).find(({ maySetVariables }) => maySetVariables);
  if (!cause) return [];
  const { at, name } = describeUnread(cause);
  const why = 'assumed: they give Patroni no wrong name, address or login';
  return [{ at, name, was: `the variables of ${cause.name}`, why, kind: 'default', overrules: ['patroni'] }];
}

export function describeDeployment(cluster: Cluster): Project['deployed'] {
  const { configCommands, differences } = cluster;
  const launches = dropRestartDefaults(cluster.launches);
  const nodes = launches.filter(isNode);
  const dcsHosts = launches.flatMap((one) =>
    PROGRAMS[one.program].voter?.test(printLaunch(one)) ? (one.host ?? []) : [],
  );
  const { name, release } = parseImageName(nodes[0]?.image.base ?? '');
  const unread = launches.flatMap((one) =>
    [...listUnread(one), ...findDetours(one, launches)].map((cause) =>
      shareImage(describeUnread(cause, PROGRAMS[one.program].affects), one, launches),
    ),
  );
  const lacking = nodes.filter(({ isConfigured }) => !isConfigured);
  const taken = launches.flatMap((launch): Launch[] => {
    const { program, host, files, args, env, fileSystem, hasHiddenFile, watchdogDevice, compose } = launch;
    if (!isModelled(program) || (!launch.isConfigured && program !== 'patroni')) return [];
    const own = { program, host, files, args, env, release: launch.release, fileSystem };
    const { staysDown, restartDelayMs, restartPolicy, container } = launch;
    return [{ ...own, hasHiddenFile, watchdogDevice, compose, staysDown, restartDelayMs, restartPolicy, container }];
  });
  return {
    launches: taken,
    proxyContainers: listProxyContainers(launches),
    configCommands,
    unconfigured: lacking[0] && {
      nodes: taken.filter(({ env }) => lacking.some((node) => node.env === env)),
      error: explainMissingFiles(lacking, findPlace(cluster)),
    },
    isComplete: nodes.length > 1,
    dcsHosts: dcsHosts.length > 0 ? dcsHosts : undefined,
    dcsAgents: launches.filter((one) => PROGRAMS[one.program].hasAgents && one.unread.length === 0).map(describeAgent),
    releases: name === 'postgres' && release ? { postgresql: release } : undefined,
    differences: [
      ...differences,
      ...separateNames(describeVariables(nodes), unread),
      ...(nodes[0] && !nodes[1]
        ? [describeUnread({ ...nodes[0].service.place, name: nodes[0].service.name, ...ONE_NODE })]
        : []),
      ...separateNames(unread, unread).filter(
        (one, index, all) =>
          all.findIndex((other) => other.name === one.name && other.affects === one.affects) === index,
      ),
    ],
  };
}

/** Where Swarm places the nodes, it runs the other services too, and restarts them unless their `deploy` says otherwise. */
function dropRestartDefaults(launches: readonly ContainerLaunch[]): readonly ContainerLaunch[] {
  if (!launches.some((one) => isNode(one) && one.service.isPlaced)) return launches;
  return launches.map((one) =>
    one.staysDown && !one.service.config.deploy?.restart_policy
      ? { ...one, staysDown: undefined, restartPolicy: undefined }
      : one,
  );
}

/** Where several services run one kind of proxy, nothing tells which of them a named file is for. */
function listProxyContainers(launches: readonly ContainerLaunch[]): ProxyContainer[] {
  return PROXY_NAMES.flatMap((program) => {
    const own = launches.filter((launch) => launch.program === program);
    if (new Set(own.map(({ service }) => service)).size > 1) return [];
    return own.map(({ host, staysDown, restartDelayMs, restartPolicy }) => {
      return { program, host, staysDown, restartDelayMs, restartPolicy };
    });
  });
}

/**
 * An answer accepts every doubt of its name. One image or script may start several programs, and an answer about etcd
 * must not settle Patroni's settings, so such doubts are named after their programs too.
 */
function separateNames(doubts: readonly Change[], unread: readonly Change[]): Change[] {
  return doubts.map((doubt) => {
    const alike = unread.filter(({ name }) => name === doubt.name);
    const isShared = alike.some((a) => alike.some((b) => a.why !== b.why && a.overrules?.[0] !== b.overrules?.[0]));
    return isShared && doubt.overrules ? { ...doubt, name: `${doubt.name}-for-${doubt.overrules[0]}` } : doubt;
  });
}

/** An image that is built has no name but that of its service. Services with one Dockerfile get one question. */
function shareImage(doubt: Change, launch: ContainerLaunch, all: readonly ContainerLaunch[]): Change {
  const findOwn = ({ unread, service }: ContainerLaunch): Unread | undefined =>
    unread.find(({ name }) => name === `image ${service.name}`);
  const describeBuild = (one: ContainerLaunch): string =>
    JSON.stringify([one.program, one.image.dockerfile, one.service.config.build, findOwn(one)?.changesSettings]);
  if (!launch.image.dockerfile || doubt.was !== findOwn(launch)?.name) return doubt;
  const alike = all.filter((one) => findOwn(one) && describeBuild(one) === describeBuild(launch));
  const names = alike.map(({ service }) => service.name);
  return { ...doubt, was: `the image of ${formatList(names)}`, name: `image-${names[0]}` };
}

/** A node without a configuration gets one from the user, or is refused. */
function listUnread(launch: ContainerLaunch): Unread[] {
  if (launch.isConfigured) return launch.unread;
  return isNode(launch)
    ? launch.unread.filter(({ option }) => option !== askForFile('patroni'))
    : launch.unread.slice(0, 1);
}

function explainMissingFiles(nodes: readonly ContainerLaunch[], place: Project['place']): UsageError {
  const { service, unread: [cause] = [] } = nodes[0] ?? {};
  const where = formatFlags({ ...place, map: [] }) || '--ssh HOSTS';
  const hint = `Or let the audit read the running cluster. This changes nothing:\n  patroni-chaos audit ${where} --static`;
  return new UsageError(
    `${cause?.path}:${cause?.line}:1: expected the patroni.yml of ${service?.name} in its mounts or its build, got none (${cause?.name}: ${cause?.why})`,
    { code: 'NOTHING_TO_IMPORT', hint },
  );
}

/** The entrypoint of Consul's image writes CONSUL_LOCAL_CONFIG into a file. */
function describeAgent({ args = [], files, env }: ContainerLaunch): DcsAgent {
  const local = env.findLast(({ name }) => name === 'CONSUL_LOCAL_CONFIG')?.value ?? '';
  return { args: args.map(({ text }) => text), texts: [local, ...files.map(({ text }) => text)] };
}

/** Returns the signs that a container is reached otherwise than by its own name on the project's network. */
function findDetours(launch: ContainerLaunch, all: readonly ContainerLaunch[]): Unread[] {
  const { place, name, config } = launch.service;
  const names = all.flatMap(({ host }) => (host ? [host.name, ...host.addresses] : []));
  const addresses = all.flatMap((one) => [...printLaunch(one).matchAll(/([\w.-]+):(\d+)/g)]);
  const isPublished = (port?: string): boolean =>
    config.ports?.some(({ published, target }) => published === port && port !== `${target}`) ?? false;
  const reasons = {
    'an address leads through a port that Docker publishes': addresses.some(
      ([, host = '', port]) => isPublished(port) && ![...names, '0.0.0.0'].includes(host),
    ),
    'its name leads to any of several containers':
      !!launch.host && !names.includes(name) && !config.network_mode && addresses.some(([, host]) => host === name),
  };
  return Object.entries(reasons).flatMap(([why, holds]) => (holds ? { ...place, name, why } : []));
}
