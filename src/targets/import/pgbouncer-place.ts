import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import { boundPorts } from '../../cluster/components/haproxy/listeners.js';
import { listOf } from '../../cluster/components/patroni/node-config.js';
import type { Reason } from './haproxy-rules.js';
import type { HaproxySource } from './haproxy-source.js';
import type { Members } from './members.js';
import { placeholderIn } from './placeholders.js';
import { optionsOf, parameterOf, type Entry, type PgbouncerSource } from './pgbouncer-source.js';

/** Where the user's PgBouncer stands, by the entry of [databases] that stands for the database of the load. */
export interface PgbouncerPlace {
  entry: Entry | undefined;
  isBeforeHaproxy: boolean;
  /** The setting pgbouncerHost of those beside the nodes. */
  host: string;
  /** The user's port that it connects to. */
  port: number;
  reason: Reason;
  /** The nodes that a central one names in place of HAProxy. */
  fixedNodes?: string[];
  /** The user's address of a balancer or a virtual IP that it connects to. */
  upstream?: string | undefined;
}

const LOCAL = /^(127\.|localhost$|::1$|0\.0\.0\.0$|[/@])/;
const OWN_HOST = '127.0.0.1';
const CONTAINERS: Reason = { why: 'changed: the addresses of the containers', routine: true };

export function listenPortOf(source: PgbouncerSource): number {
  return Number(parameterOf(source, 'listen_port') ?? USUAL_PORTS.pgbouncer);
}

/** Where it listens, and the ports that it connects to. */
export function portsOfPooler(source: PgbouncerSource): { port: number; upstreamPorts: number[] } {
  const databases = source.entries.filter(({ section }) => section === 'databases');
  const upstreamPorts = databases.map((entry) => Number(optionsOf(entry).get('port') ?? USUAL_PORTS.postgres));
  return { port: listenPortOf(source), upstreamPorts };
}

/** An entry that leads to HAProxy's port for writes decides, or else the first one. Those for maintenance come last. */
export function placeOf(
  source: PgbouncerSource,
  haproxy: HaproxySource | undefined,
  members: Pick<Members, 'find' | 'count'>,
): PgbouncerPlace {
  const listenPort = listenPortOf(source);
  const serverPorts = haproxy?.write.servers.map(({ port }) => port) ?? [];
  const writePorts: number[] = haproxy ? boundPorts(haproxy.write.front) : [USUAL_PORTS.haproxy];
  const by = (entry?: Entry): PgbouncerPlace => {
    const options = optionsOf(entry ?? { value: '' });
    const hosts = (options.get('host') ?? OWN_HOST).split(',');
    const port = Number(options.get('port') ?? USUAL_PORTS.postgres);
    const nodes = hosts.map((host) => members.find({ name: host, host }));
    const isLocal = hosts.every((host) => LOCAL.test(host));
    const isOnNodes = isLocal || !nodes.includes(null);
    // HAProxy may listen on the port that PostgreSQL has on the nodes.
    const isPostgres = isOnNodes && (serverPorts.includes(port) || serverPorts.includes(listenPort));
    const place = { entry, port, host: OWN_HOST, isBeforeHaproxy: false, reason: CONTAINERS };
    const fitsPort = entry !== undefined && writePorts.includes(port) && !isPostgres;
    if (fitsPort || (!isOnNodes && hosts.every((host) => /haproxy/i.test(host)))) {
      const why = `${fitsPort && haproxy ? 'changed' : 'assumed'}: one PgBouncer in front of HAProxy, the route pgbouncer-haproxy`;
      return { ...place, isBeforeHaproxy: true, reason: { why } };
    }
    if (isLocal) return place;
    if (isOnNodes && nodes.length > 1) return { ...place, host: nodes.join(',') };
    // With HAProxy in front of it, or at the node's own address, it is one node's copy of the file.
    const isCentral =
      !serverPorts.includes(listenPort) &&
      !listOf(parameterOf(source, 'listen_addr')).some((one) => hosts.includes(one));
    if (isCentral && members.count > 0 && nodes.every((one) => one === null) && !placeholderIn(hosts.join())) {
      const why = 'assumed: its address, which is no node, is a balancer or a virtual IP that follows the leader';
      return { ...place, isBeforeHaproxy: true, upstream: `${hosts.join(',')}:${port}`, reason: { why } };
    }
    if (isCentral && haproxy && nodes[0]) {
      const why = 'assumed: one central PgBouncer that connects to this node, since HAProxy does not lead to its port';
      return { ...place, isBeforeHaproxy: true, fixedNodes: [nodes[0]], reason: { why } };
    }
    return {
      ...place,
      reason: { why: 'changed: PgBouncer stands behind HAProxy, and connects to the PostgreSQL beside it' },
    };
  };
  const rank = ({ name }: Entry): number => Number(/^(postgres|template1|pgbouncer)$/.test(name));
  const places = source.entries
    .filter(({ section }) => section === 'databases')
    .toSorted((a, b) => rank(a) - rank(b))
    .map(by);
  const inFront = places.filter(({ isBeforeHaproxy }) => isBeforeHaproxy);
  return inFront.find(({ port }) => writePorts.includes(port)) ?? inFront[0] ?? places[0] ?? by();
}
