import { findInstances } from '../../deployment/programs/haproxy/load.js';
import { after } from '../../cluster/components/haproxy/config-file.js';
import { listOf, usedDcsSection, valueAt } from '../../cluster/components/patroni/node-config.js';
import type { PoolerConfig } from '../../deployment/programs/pgbouncer/config.js';
import { parsePgbouncerConfig, type PgbouncerConfig } from '../../cluster/components/pgbouncer/config-file.js';
import { locateStatement } from '../../deployment/programs/pgbouncer/source.js';
import { listServers } from '../../deployment/programs/haproxy/proxy-ports.js';
import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import { parseEndpoints, type Endpoint } from '../../cluster/source/addresses.js';
import { findObstacle, type Container, type Obstacle } from '../../cluster/source/container.js';
import { formatList } from '../../core/words.js';
import { byHand, type Setting } from '../../cluster/source/edit.js';
import { withoutComments } from '../../deployment/file-forms.js';
import type { FileNode, Files } from '../../deployment/files.js';
import type { Launch } from '../../cluster/source/source.js';
import { caveat } from '../../deployment/fix.js';
import { rule, type Found, type Subject } from '../rule.js';
import { judgeTakeover } from '../takeover.js';

/** The connections that the names and networks of a Compose project rule out. The twin has one network, so no drill shows them. */

interface Blocked extends Obstacle {
  from: Container;
  host: string;
  /** The line that has the address. */
  setting?: Setting | undefined;
}

/** The blocked connections of one purpose. */
interface Path extends Pick<Found, 'rulesOut' | 'restsOn'> {
  title: string;
  harm: string;
  blocked: Blocked[];
}

type Launched = readonly { launch: Launch }[];

export const RECREATES = 'Compose creates the changed containers anew. Change one at a time.';

const OUTER_NAMES = {
  subject: 'the names outside the Compose project',
  assumed: 'none leads to its containers',
  option: '--accept container-network=REASON',
};

export const containerNetwork = rule('container-network', (subject) => {
  const { files } = subject;
  if (!files) return undefined;
  const dcs = followDcs(files, subject);
  const paths = [
    followPeers(files),
    dcs,
    followReplication(files, subject, dcs.down),
    followHaproxy(files),
    followPgbouncer(files),
  ];
  return paths.flatMap(describePath);
});

/** Returns the endpoints that a program cannot reach. A target that is in no container may be anywhere. */
function findBlocked(
  { container: from }: Launch,
  endpoints: readonly Endpoint[],
  targets: Launched,
  setting?: Setting,
): Blocked[] {
  const containers = targets.flatMap(({ launch }) => launch.container ?? []);
  return endpoints.flatMap((endpoint) => {
    const obstacle = from && findObstacle(from, endpoint, containers.length === targets.length ? containers : []);
    return obstacle ? { ...obstacle, from, host: endpoint.host, setting } : [];
  });
}

export function findLaunch({ deployment }: Pick<Files, 'deployment'>, { name }: FileNode): Launch | undefined {
  return deployment.patroni.instances.find(({ host, isCopy }) => host.value === name && !isCopy)?.launch;
}

export function findAnnounced({ written }: FileNode): Endpoint[] {
  return parseEndpoints(valueAt(written, ['postgresql', 'connect_address']), USUAL_PORTS.postgres);
}

function followReplication(files: Files, subject: Subject, down: readonly FileNode[]): Path {
  const connect = (replica: FileNode, leader: FileNode): Blocked[] => {
    const [from, to] = [findLaunch(files, replica), findLaunch(files, leader)];
    const setting = { of: 'node', node: leader.name, path: ['postgresql', 'connect_address'] } as const;
    return from && to && replica !== leader ? findBlocked(from, findAnnounced(leader), [{ launch: to }], setting) : [];
  };
  return {
    title: 'A node cannot reach another one',
    harm: 'it cannot replicate from such a leader',
    blocked: files.nodes.flatMap((replica) => files.nodes.flatMap((leader) => connect(replica, leader))),
    ...judgeTakeover(files, subject, (replica, leader) => connect(replica, leader).length === 0, down),
  };
}

function followDcs(files: Files, subject: Subject): Path & { down: FileNode[] } {
  const all = files.nodes.map((node) => {
    const [launch, section = ''] = [findLaunch(files, node), usedDcsSection(node.written)];
    const port = Number(valueAt(node.written, [section, 'port'])) || USUAL_PORTS.etcd;
    const endpoints = ['hosts', 'host', 'url']
      .flatMap((key) => listOf(valueAt(node.written, [section, key])))
      .flatMap((one) => parseEndpoints(one, port));
    const setting = { of: 'node', node: node.name, path: [section] } as const;
    const blocked = launch ? findBlocked(launch, endpoints, files.deployment.etcd.instances, setting) : [];
    // One member is enough for Patroni, which learns of the others from it.
    return { node, blocked: blocked.length === endpoints.length ? blocked : [] };
  });
  const down = all.flatMap(({ node, blocked }) => (blocked.length > 0 ? node : []));
  return {
    title: 'A node cannot reach the DCS',
    harm: 'such a node does not join the cluster',
    blocked: all.flatMap(({ blocked }) => blocked),
    down,
    ...judgeTakeover(files, subject, () => true, down),
  };
}

function followPeers({ deployment: { etcd } }: Files): Path {
  const members = etcd.instances.filter(({ isCopy }) => !isCopy);
  const all = members.map(({ launch }) => {
    const texts = [...launch.files, ...(launch.args ?? [])].map(({ text }) => withoutComments(text));
    const written = [...launch.env.map(({ name, value }) => `${name}=${value}`), ...texts].join(' ');
    const list = [...written.matchAll(/initial[-_]cluster[=: ]+["']?([^\s"']+)/gi)].at(-1)?.[1] ?? '';
    const peers = list.split(',').flatMap((one) => parseEndpoints(one.replace(/.*=/, '')));
    return findBlocked(launch, peers, members);
  });
  const isMajority = (count: number): boolean => count > etcd.instances.length / 2;
  const cutOff = all.filter(({ length }) => !isMajority(etcd.instances.length - length));
  return {
    title: 'A member of etcd cannot reach another one',
    harm: 'the DCS lacks such a member',
    blocked: all.flat(),
    rulesOut: isMajority(etcd.instances.length - cutOff.length) ? undefined : 'rto',
  };
}

function followHaproxy({ deployment, nodes }: Files): Path {
  const { patroni, pgbouncer, haproxy } = deployment;
  const all = findInstances(haproxy).flatMap(({ launch, config }) =>
    [config.file.write, config.file.read].flatMap(({ back, servers }) =>
      servers.flatMap(({ host, port, line, options }) => {
        const endpoints = parseEndpoints(host, port);
        const targets = [...patroni.instances, ...pgbouncer.instances];
        const node = listServers(config, back).find((one) => one.line === line)?.host;
        const takesWrites =
          back === config.file.write.back &&
          nodes.some((one) => one.name === node && one.mayLead && findLaunch({ deployment }, one));
        // By default, HAProxy does not start with a name that it cannot resolve.
        const isOptional = after(options, 'init-addr')?.includes('none') ?? false;
        // Its own name servers may know more than Docker does.
        const asksOthers = options.includes('resolvers') && host.includes('.');
        return asksOthers || (isOptional && !takesWrites)
          ? []
          : findBlocked(launch, endpoints, targets, config.locate(line));
      }),
    ),
  );
  return {
    title: 'HAProxy cannot reach a server',
    harm: 'HAProxy does not start, or sends no write there',
    blocked: all,
    rulesOut: 'rto',
  };
}

/** A resolved configuration has the twin's hosts and ports. */
export function parseAsWritten({ lines }: PoolerConfig): PgbouncerConfig {
  return parsePgbouncerConfig(lines.map(({ text }) => text).join('\n'));
}

function followPgbouncer({ deployment, way }: Files): Path {
  const { patroni, pgbouncer, haproxy } = deployment;
  const blocked = pgbouncer.instances.flatMap(({ launch, config }) => {
    const line = config.entries.find(({ use }) => use === 'write')?.line ?? 0;
    const { hosts = [], port } = parseAsWritten(config).databases.find((one) => one.line === line) ?? {};
    const endpoints = hosts.flatMap((host) => parseEndpoints(host, port));
    const setting = { of: 'line', program: 'pgbouncer', ...locateStatement(config, line) } as const;
    const found = findBlocked(launch, endpoints, [...patroni.instances, ...haproxy.instances], setting);
    return found.length === hosts.length ? found : [];
  });
  const isBehindHaproxy = haproxy.instances.some(({ config: { placed, file } }) =>
    placed?.plan.servers.get(file.write.back)?.some(({ reaches }) => reaches === 'pooler'),
  );
  return {
    title: 'PgBouncer cannot reach its server',
    harm: 'no write gets through it',
    blocked,
    rulesOut: way.first === 'pgbouncer' || isBehindHaproxy ? 'rto' : undefined,
  };
}

function describePath({ title, harm, blocked, rulesOut, restsOn }: Path): Found[] {
  const [first] = blocked;
  if (!first) return [];
  const list = (kind: Obstacle['kind'], pick: (one: Blocked) => string): string =>
    formatList(blocked.filter((one) => one.kind === kind).map(pick));
  const [callers, hidden] = [list('network', ({ from }) => from.name), list('network', ({ host }) => host)];
  const unknown = list('name', ({ host }) => host);
  const facts = [
    ...(hidden ? [`no network of the Compose project leads from ${callers} to ${hidden}`] : []),
    ...(unknown ? [`no service, alias or host of the Compose project is called ${unknown}`] : []),
  ];
  const remedies = [
    ...(hidden ? [`give ${callers} a network in common with ${hidden} under \`networks\``] : []),
    ...(unknown ? [`replace ${unknown} by the names of the services, or add such \`aliases\` to them`] : []),
  ];
  return [
    {
      title,
      of: title,
      severity: rulesOut ? 'no-failover' : 'outage',
      text: `${facts.join('; ')}: ${harm}`,
      cause: (first.kind === 'name' && first.setting) || { of: 'line', ...first.from.place },
      rulesOut,
      restsOn: blocked.some(({ isCertain }) => isCertain) ? restsOn : OUTER_NAMES,
      fix: {
        edits: remedies.map((remedy) => byHand(remedy)),
        preconditions: [caveat('No script connects the containers to a further network.')],
        cost: RECREATES,
      },
    },
  ];
}
