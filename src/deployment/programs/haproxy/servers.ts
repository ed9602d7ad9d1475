import { isIP } from 'node:net';
import { isLocal, LOOPBACK, parseHost } from '../../../cluster/source/addresses.js';
import type { Network } from '../../network.js';
import { comparePorts, findModel } from './server-ports.js';
import type { Reason } from '../../../cluster/source/section.js';
import type { Address } from '../../../cluster/topology/layout.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { after } from '../../../cluster/components/haproxy/config-file.js';
import type { Server } from '../../../cluster/components/haproxy/servers.js';
import type { PoolerPorts } from '../../../cluster/components/haproxy/source/choice.js';

/** A server of HAProxy, and where it leads in the twin. */
export interface PlacedServer extends Server {
  /** A node, or nobody<n>. */
  node: string;
  /** The node that it stands for, also where its address is nobody's. */
  meant: string;
  /** The node, with a suffix where a section has it twice. */
  twinName: string;
  /** What is at its port and at that of its check; undefined where the files do not tell. */
  reaches?: Address['port'] | undefined;
  checks?: Address['port'] | undefined;
  /** Where `addr` sends its check, if that is another host. */
  checkHost?: string | undefined;
  hasNoPort?: boolean;
  /** One of its ports differs from those in the nodes' files, and the files do not tell whether that is a mistake. */
  hasUnknownPort?: boolean;
  assumption?: Reason | undefined;
}

export const UNSEEN_POOLER = {
  kind: 'assumed',
  affects: 'way',
  name: 'pgbouncer',
  option: '--pgbouncer FILE',
} as const;

/** The node that is surely at a server's address. On a host with several, the ports tell them apart. */
export function nodeAt(server: Server, section: readonly Server[], network: Network): string | undefined {
  const [named, second] = network.named(server.host);
  const there = named && !second ? [named] : network.at(server.host);
  const isShared = there.length > 1 || section.some(({ host, port }) => host === server.host && port !== server.port);
  if (isShared) return there.find((one) => network.serviceAt(one, server.port, 'postgres') === 'postgres')?.node;
  // The slots of a template share one name.
  return section.some((one) => one.line === server.line && one.name !== server.name) ? undefined : there[0]?.node;
}

/**
 * Corrects the nodes that the servers of a section were matched with by their names or order. An address is nobody's
 * only where other servers show that HAProxy uses the network that the nodes announce.
 */
export function placeServers(
  servers: readonly (Server & { node: string })[],
  network: Network,
  poolers: readonly PoolerPorts[],
): PlacedServer[] {
  const sharesNetwork = servers.some(({ host }) => isIP(host) !== 0 && network.at(host).length > 0);
  const hostOf = (written: string, meant: string): string => {
    const host = parseHost(written) ?? '';
    const there = network.named(host).map(({ node }) => node);
    if (there.length > 0) return there.includes(meant) || isIP(host) === 0 ? meant : (there[0] ?? meant);
    const isComparable = isIP(host) !== 0 && network.machine(meant).addresses.some((one) => isIP(one) === isIP(host));
    return sharesNetwork && isComparable && !isLocal(host) ? network.standIns.nameOf('nobody', host) : meant;
  };
  const checkHosts = servers.map(({ options, host }) => after(options, 'addr') ?? host);
  const checksNodes = checkHosts.some((host) => network.at(host).length > 0);
  const placed = servers.map((server, index) => {
    const machine = network.machine(server.node);
    const same = servers.find(
      ({ host, port, line }) => line < server.line && parseHost(host) && host === server.host && port === server.port,
    );
    const node = machine.addresses.length === 0 ? (same ?? server).node : hostOf(server.host, server.node);
    const checked = checkHosts[index] ?? server.host;
    const checkHost = checked !== server.host && checksNodes ? hostOf(checked, server.node) : node;
    const isAt = (host: string): boolean => network.at(host).includes(machine);
    const reaches = isAt(server.host) ? network.serviceAt(machine, server.port, 'postgres') : undefined;
    const checks = isAt(checked) ? network.serviceAt(machine, Number(server.checkPort), 'rest') : undefined;
    return {
      ...server,
      node,
      meant: server.node,
      ...comparePorts({ ...server, reaches, checks }, servers, network),
      checkHost: checkHost === node ? undefined : checkHost,
    };
  });
  return placed.map(({ hasUnknownPort, ...server }, index) => {
    const earlier = placed.slice(0, index).filter(({ node }) => node === server.node).length;
    const twinName = earlier === 0 ? server.node : `${server.node}-${earlier + 1}`;
    const named = { ...server, twinName };
    if (isPooler(server, placed, poolers, network)) return { ...named, reaches: 'pooler' };
    const isAstray =
      server.port === USUAL_PORTS.pgbouncer &&
      poolers.some(({ upstreamPorts }) => upstreamPorts.includes(USUAL_PORTS.postgres));
    if (server.reaches === undefined && isAstray) return { ...named, reaches: 'closed' };
    const isNoNode = !server.node.startsWith('patroni');
    if (server.reaches !== 'closed') return { ...named, hasUnknownPort: hasUnknownPort && !isNoNode };
    // The file of the PgBouncer beside that PostgreSQL has another port.
    const model = findModel(server.node, network);
    const isKnown = poolers.some(({ upstreamPorts }) =>
      upstreamPorts.some((port) => network.serviceAt(model, port, 'postgres') === 'postgres'),
    );
    return !isKnown && mayBePooler(server, placed)
      ? {
          ...named,
          reaches: undefined,
          assumption: { ...UNSEEN_POOLER, why: 'assumed: a pooler at its port leads to the PostgreSQL beside it' },
        }
      : named;
  });
}

/** Whether a server is one of the user's PgBouncers. On a host with several nodes, each has its own port. */
function isPooler(
  server: Omit<PlacedServer, 'twinName'>,
  all: readonly Server[],
  poolers: readonly PoolerPorts[],
  network: Network,
): boolean {
  const { reaches, host, node } = server;
  const hasPooler = ({ port }: Server): boolean =>
    poolers.some((one) => one.port === port && (port !== USUAL_PORTS.postgres || !one.upstreamPorts.includes(port)));
  if (reaches === undefined || reaches === 'closed') return all.some((one) => one.host === host && hasPooler(one));
  const isHidden = (): boolean => network.machine(node).postgres.listens.every((one) => one.host === LOOPBACK);
  return reaches === 'postgres' && hasPooler(server) && !network.isTrial && isHidden();
}

/** A pooler runs on all nodes, and seldom at the ports of further PostgreSQL instances. */
function mayBePooler(
  { port, hasNoPort }: Omit<PlacedServer, 'twinName'>,
  all: readonly Omit<PlacedServer, 'twinName'>[],
): boolean {
  if (hasNoPort && port !== 6432) return false;
  if (all.some(({ reaches }) => reaches === 'postgres') || /^543[3-9]$/.test(String(port))) return false;
  const others = all.filter((one) => one.port !== port);
  return others.length < 2 || new Set(others.map((one) => one.port)).size > 1;
}

/** Gives nodes without an address that of their server, if HAProxy knows another node by its own. */
export function learnAddresses(servers: readonly PlacedServer[], network: Network): void {
  const sharesNetwork = servers.some(({ host }) => network.at(host).length > 0);
  for (const server of servers.filter(({ node }) => node.startsWith('patroni'))) {
    const machine = network.machine(server.node);
    const host = parseHost(server.host);
    const isSlot = servers.some((one) => one !== server && one.line === server.line);
    if (host === undefined || isLocal(host) || isSlot || machine.addresses.length > 0) continue;
    network.standIns.names[server.node] = host;
    if (sharesNetwork || (machine.postgres.announces && isIP(host) !== 0)) machine.addresses.push(host);
    else if (servers.filter((one) => one.host === server.host).length === 1) machine.alias = host;
  }
}
