import type { Server } from '../../../cluster/components/haproxy/servers.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import type { Address } from '../../../cluster/topology/layout.js';
import type { Machine } from '../../machines.js';
import type { Network } from '../../network.js';

type NodeServer = Server & { node: string };

/** What is at the port of a server, and at that of its check. */
interface PortServices {
  reaches: Address['port'] | undefined;
  checks: Address['port'] | undefined;
}

/** Returns the node whose file gives a node its ports. A node without a file is assumed to be the same as the first. */
export function findModel(node: string, network: Network): Machine {
  const own = network.machine(node);
  return own.file || own.postgres.announces ? own : (network.machines.find(({ file }) => file) ?? own);
}

/**
 * Decides the ports that a node's own file leaves open, because it is missing or has another address. A port that
 * differs from the model's is wrong if the rest of the section shows that the nodes are reached at the model's ports.
 * Otherwise it may be published by Docker, or each node may have ports of its own.
 */
export function comparePorts(
  server: NodeServer & PortServices,
  section: readonly NodeServer[],
  network: Network,
): PortServices & { hasUnknownPort: boolean } {
  const { reaches, checks } = server;
  const expected = lookUpPorts(server, network);
  const isOtherPort = reaches === undefined && expected.reaches !== undefined && expected.reaches !== 'postgres';
  const isOtherCheck = checks === undefined && expected.checks !== undefined && expected.checks !== 'rest';
  if (!isOtherPort && !isOtherCheck) return { reaches, checks, hasUnknownPort: false };

  const others = section.filter(({ node }) => node !== server.node);
  const sharesHost = others.some(({ host }) => host === server.host);
  // A typo seldom hits both ports.
  const hasOwnPorts = isOtherPort && isOtherCheck && others.every(({ port }) => port !== server.port);
  const isProved = (key: keyof PortServices, wanted: Address['port']): boolean =>
    others.some((one) => lookUpPorts(one, network)[key] === wanted || network.at(one.host).some(({ file }) => file));
  const mayDecide = !sharesHost && !hasOwnPorts && haveSamePorts(network);
  const isWrongPort = isOtherPort && (expected.reaches === 'rest' || (mayDecide && isProved('reaches', 'postgres')));
  const isWrongCheck = isOtherCheck && (expected.checks === 'postgres' || (mayDecide && isProved('checks', 'rest')));
  // PgBouncer's usual port has an assumption of its own.
  const isPortOpen = isOtherPort && !isWrongPort && server.port !== USUAL_PORTS.pgbouncer;
  return {
    reaches: isWrongPort ? expected.reaches : reaches,
    checks: isWrongCheck ? expected.checks : checks,
    hasUnknownPort: isPortOpen || (isOtherCheck && !isWrongCheck),
  };
}

function lookUpPorts({ node, port, checkPort }: NodeServer, network: Network): PortServices {
  const model = findModel(node, network);
  return {
    reaches: network.serviceAt(model, port, 'postgres'),
    checks: network.serviceAt(model, Number(checkPort), 'rest'),
  };
}

function haveSamePorts({ machines }: Network): boolean {
  const given = machines.filter(({ file }) => file);
  return new Set(given.map(({ postgres, rest }) => `${postgres.listens[0]?.port} ${rest.listens[0]?.port}`)).size < 2;
}
