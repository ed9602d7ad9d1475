import { isIP } from 'node:net';
import { isLocal, isSameHost, parseHost, parseSubnet } from '../cluster/source/addresses.js';
import { programsOnHostOf, type HbaRule } from '../cluster/topology/layout.js';
import type { Deployment } from './deployment.js';
import type { OpenEdge } from './graph.js';
import type { Network } from './network.js';

/** PostgreSQL sees the address of the last proxy, and not that of the application. */

interface HbaLine {
  rule: HbaRule;
  address: string;
  at: string;
}

/** A network of at least this size that has all nodes is the site's, and so has the proxies too. */
const SITE_PREFIX = { 4: 24, 6: 64 };

/**
 * Compares pg_hba with the proxies that have no node on their host. Returns the lines that cover each proxy whose address
 * is known, and an open edge for each one whose unknown address decides whether applications can log in.
 */
export function admitProxies(
  { patroni: { layout }, haproxy, pgbouncer, clientPath }: Deployment,
  network: Network,
  listStated: (host: string) => readonly string[],
): { admitted: Map<string, HbaRule[]>; unknown: OpenEdge[] } {
  const lines = network.machines.flatMap(({ node, hbaAddresses = [] }) =>
    hbaAddresses.flatMap(({ address, at }, index): HbaLine | [] => {
      const rule = layout.nodes[node]?.postgres?.hba?.[index];
      return rule && address !== undefined ? { rule, address, at } : [];
    }),
  );
  const isLastHaproxy = clientPath.proxies.length > 0 && !clientPath.isPooled;
  const hosts = (isLastHaproxy ? haproxy : pgbouncer).instances
    .map(({ host }) => host.value)
    .filter((host) => !programsOnHostOf(host, layout).some((one) => one.startsWith('patroni')));
  const offered = listOffered(lines, network);
  const admitted = new Map<string, HbaRule[]>();
  const unknown: OpenEdge[] = [];
  for (const host of hosts) {
    const claims = network.graph.listAddresses(host);
    const addresses = [...claims.map(({ address }) => address), ...listStated(host)];
    const covering = lines.filter(({ address }) => addresses.some((own) => covers(address, own)));
    const isKnown = addresses.some((one) => parseSubnet(one)) || covering.some(({ address }) => !parseSubnet(address));
    // The nodes of a Compose project have no known addresses either, and share their network with the proxy.
    const isInProject = claims.some(({ kind }) => kind === 'declared');
    const line = offered[unknown.length] ?? offered[0];
    if (isKnown)
      admitted.set(
        host,
        covering.map(({ rule }) => rule),
      );
    else if (line && !isInProject) {
      const address = line.address.replace(/\/(32|128)$/, '');
      unknown.push({ address, service: HBA, to: [host], was: 'pg_hba', at: line.at, affects: 'way', listeners: [] });
    }
  }
  return { admitted, unknown };
}

/** The service of an edge whose address is the caller's own. */
export const HBA = 'pg_hba';

/** `own` is an address, a name, or a network in which the host is. Only the DNS knows whether a name is an address. */
function covers(written: string, own: string): boolean {
  const [subnet, inner] = [parseSubnet(written), parseSubnet(own)];
  if (subnet) return !!inner && inner.prefix >= subnet.prefix && subnet.has(own.replace(/\/.*/, ''));
  const name = parseHost(written);
  return written === 'samenet' || (written.startsWith('.') ? own.endsWith(written) : isSameHost(name ?? written, own));
}

/** Returns the lines that admit applications from hosts without a node; none if one admits any likely proxy. */
function listOffered(lines: readonly HbaLine[], network: Network): HbaLine[] {
  const ofApplications = lines.filter(
    ({ rule: { method, databases, users } }) =>
      method !== 'reject' &&
      databases.some((one) => one === 'all' || one === 'other') &&
      users.some((one) => one !== 'replicator' && one !== 'rewinder'),
  );
  const ofNodes = network.machines.flatMap(({ addresses }) => addresses.filter((one) => isIP(one) !== 0));
  const isWide = ({ rule, address }: HbaLine): boolean => {
    const subnet = parseSubnet(address);
    if (!subnet) return address === 'all' || address === 'samenet' || parseHost(address) === undefined;
    const isLarge = subnet.prefix <= SITE_PREFIX[address.includes(':') ? 6 : 4];
    return !!rule.from?.includes('all') || (isLarge && ofNodes.every(subnet.has));
  };
  if (ofApplications.some(isWide)) return [];
  const isOfOthers = ({ address }: HbaLine): boolean => {
    const host = parseHost(address.replace(/\/.*/, '')) ?? address;
    const isOne = parseSubnet(address)?.size !== 'some';
    return !isLocal(host) && address !== 'samehost' && !(isOne && network.named(host).length > 0);
  };
  return [...Map.groupBy(ofApplications.filter(isOfOthers), ({ address }) => address).values()].flatMap(
    ([one]) => one ?? [],
  );
}
