import { isDcs } from '../../cluster/components/dcs-models.js';
import { isLeader, patroniStatus } from '../../cluster/components/patroni/client.js';
import { ownAddresses } from '../../cluster/components/vip/bridge-access.js';
import { placeOf, type Place } from '../find/place.js';
import type { RouteSearch } from '../find/proxy.js';
import { accepts, type Host } from '../inspect/connect.js';
import { programsNamed } from '../inspect/running.js';
import type { Gateway } from './gateway.js';
import { listenerAt, type HostMember } from '../find/members.js';

/** A host as the search for routes knows it. Only ports of its proxies are tried: others may belong to anything. */
export function placeOfHost(host: Host): Promise<Place> {
  const proxies = host.programs.filter(({ name }) => name !== 'patroni' && name !== 'postmaster' && !isDcs(name));
  return placeOf(host, {
    ports: (_usual, ofHaproxy) =>
      ofHaproxy.length > 0 ? [...ofHaproxy] : proxies.flatMap(({ listens }) => listens.map(({ port }) => port)),
    reach: async (port) => {
      // HAProxy's file has the numbers of its own network.
      const [{ enclosure } = {}] = programsNamed(host, 'haproxy');
      const enclosed = enclosure && listenerAt({ ...host, listeners: enclosure.listeners }, enclosure.portOnHost(port));
      const listener = enclosed ?? listenerAt(host, port);
      return listener ? host.reach(listener) : null;
    },
  });
}

/** The hosts by how seldom a fault hits them: those without a member, those of the replicas, that of the leader. */
export async function safestFirst(hosts: readonly Host[], members: readonly HostMember[]): Promise<Host[]> {
  const leads = await Promise.all(members.map(async ({ node }) => isLeader(await patroniStatus(node))));
  const risk = ({ ref }: Host): number => {
    const index = members.findIndex(({ node }) => node.ref === ref);
    return index < 0 ? -1 : Number(leads[index]);
  };
  return hosts.toSorted((a, b) => risk(a) - risk(b));
}

/**
 * Reaches an address from this machine, as an application does, and else through the hosts in their order. Where ssh
 * does not connect straight to the holder of a virtual IP, that may be a stranger's address in this machine's network.
 */
export function wayToAddresses(hosts: readonly Host[], gateway: Gateway): NonNullable<RouteSearch['reach']> {
  const clients = hosts.map(({ login }) => login.clientAddress).filter((one) => ownAddresses().includes(one));
  const isOnHost = hosts.some(({ addresses }) => addresses.some((one) => clients.includes(one)));
  return async (to, holder) => {
    const isNear = !holder || hosts.some(({ ref, isNear: isOwn }) => ref === holder.ref && isOwn);
    if (isNear && !isOnHost && (await accepts(to))) return { ...to, container: to.port };
    return gateway.open(to, hosts);
  };
}
