import { listBinds } from '../../deployment/programs/haproxy/binds.js';
import { findInstances } from '../../deployment/programs/haproxy/load.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { decidedText, LOOPBACK, parseHost } from '../../cluster/source/addresses.js';
import { hasName, locateOnVolume, type Container } from '../../cluster/source/container.js';
import { formatNodes } from '../../deployment/describe.js';
import { byHand } from '../../cluster/source/edit.js';
import type { FileNode, Files } from '../../deployment/files.js';
import { requirement } from '../../deployment/fix.js';
import { TITLES } from '../../deployment/hop.js';
import { fileRule } from '../rule.js';
import { judgeTakeover } from '../takeover.js';
import { findAnnounced, findLaunch, parseAsWritten, RECREATES } from './container-network.js';

/** What the containers of a Compose project get from their Docker host: ports and volumes. */

/**
 * Returns the nodes that want the same thing of their Docker host, and those of them that come too late. Only nodes that
 * call each other by the project's names count, since any others may each be started on a host of their own.
 */
function findRivals(
  files: Files,
  isInConflict: (one: FileNode, other: FileNode) => boolean,
): Record<'all' | 'late', FileNode[]> {
  const knows = (caller: FileNode, node: FileNode): boolean =>
    findAnnounced(node).some(({ host }) => hasName(findContainer(files, caller)?.knownNames ?? [], host));
  const hasRival = (node: FileNode, others: readonly FileNode[]): boolean =>
    others.some((other) => other !== node && knows(node, other) && isInConflict(node, other));
  const all = files.nodes.filter((node) => hasRival(node, files.nodes));
  return { all, late: all.filter((node, index) => hasRival(node, all.slice(0, index))) };
}

function findContainer(files: Files, node: FileNode | undefined): Container | undefined {
  return node && findLaunch(files, node)?.container;
}

const sharedData = fileRule('container-volume', (files, subject) => {
  const locateData = (node: FileNode): string | undefined => {
    const [container, path] = [
      findContainer(files, node),
      decidedText(valueAt(node.written, ['postgresql', 'data_dir'])),
    ];
    return container && path?.startsWith('/') ? locateOnVolume(container, path) : undefined;
  };
  const { all, late } = findRivals(
    files,
    (one, other) => locateData(one) !== undefined && locateData(one) === locateData(other),
  );
  const container = findContainer(files, late[0]);
  if (!container) return undefined;
  return {
    title: 'Nodes share one data directory',
    severity: 'data-loss',
    text: `${formatNodes(all)} have their data_dir in the same place of one volume: they are no copies of each other, and two PostgreSQL servers can destroy these files`,
    cause: { of: 'line', ...container.place },
    ...judgeTakeover(files, subject, () => true, all),
    fix: {
      edits: [byHand(`stop ${formatNodes(late)}, and give each an empty volume of its own`)],
      preconditions: [requirement('The node that keeps the volume is the leader, and you have a backup.')],
      cost: 'Each node with a new volume copies all data from the leader.',
    },
  };
});

const takenPort = fileRule('container-port-taken', (files, subject) => {
  const findCommon = (one: FileNode, other: FileNode) =>
    findContainer(files, one)?.ports?.find(({ published, address }) =>
      findContainer(files, other)?.ports?.some(
        (its) => published && its.published === published && (!address || !its.address || address === its.address),
      ),
    );
  const { all, late } = findRivals(files, (one, other) => findCommon(one, other) !== undefined);
  const port = all.flatMap((one) => all.flatMap((other) => (one !== other && findCommon(one, other)) || [])).at(-1);
  if (!port) return undefined;
  return {
    title: 'Nodes publish the same port',
    severity: 'no-failover',
    text: `${formatNodes(all)} publish port ${port.published} of the Docker host: only one of these containers starts`,
    cause: { of: 'line', path: port.path, line: port.line },
    ...judgeTakeover(files, subject, () => true, late),
    fix: {
      edits: [byHand(`give ${formatNodes(late)} other ports of the Docker host under \`ports\``)],
      preconditions: [requirement('The new ports are free on the Docker host.')],
      cost: RECREATES,
    },
  };
});

/** A container at which the applications arrive. `open` are all ports at which its program listens for other hosts. */
interface Entrance {
  container: Container | undefined;
  write: number;
  open: number[];
}

function listEntrances({ deployment: { haproxy, pgbouncer }, way }: Files): Entrance[] {
  if (way.first === 'pgbouncer')
    return pgbouncer.instances.map(({ launch, config }) => {
      const { hosts, port } = parseAsWritten(config).listens;
      const isOpen = hosts.some((host) => parseHost(host) !== LOOPBACK);
      return { container: launch.container, write: port, open: isOpen ? [port] : [] };
    });
  return findInstances(haproxy).map(({ launch, config: { file } }) => ({
    container: launch.container,
    write: file.write.port,
    open: listBinds(file).flatMap(({ host, port }) => (host === LOOPBACK ? [] : port)),
  }));
}

/** A port without a listener does no harm while another one leads to the port for writes. */
const deadPort = fileRule('container-port', (files) => {
  const all = listEntrances(files);
  const [first, ...others] = all.flatMap(({ container, write, open }) => {
    const { ports = [] } = container ?? {};
    const dead = ports.find(({ target }) => !open.includes(target));
    const isReached = open.includes(write) && ports.some(({ target }) => target === write);
    return container && dead && !isReached ? { container, write, dead } : [];
  });
  if (!first) return undefined;
  const { container, write, dead } = first;
  const title = TITLES[files.way.first];
  const isOnlyWay = others.length + 1 === all.length && !container.hasInnerClient;
  return {
    title: `A published port does not lead to ${title}`,
    severity: isOnlyWay ? 'no-failover' : 'advice',
    text: `${container.name} publishes its port ${dead.target}, at which ${title} does not listen on the container's address, and no published port takes writes: applications outside the Compose project cannot connect`,
    cause: { of: 'line', path: dead.path, line: dead.line },
    rulesOut: isOnlyWay ? 'rto' : undefined,
    fix: {
      edits: [byHand(`publish port ${write} of ${container.name}, and have ${title} listen there on all addresses`)],
      preconditions: [requirement('A firewall, or the address under `ports`, blocks untrusted clients.')],
      cost: RECREATES,
    },
  };
});

export const CONTAINER_HOST_RULES = [sharedData, takenPort, deadPort];
