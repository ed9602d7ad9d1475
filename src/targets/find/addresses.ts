import { lookup } from 'node:dns/promises';
import { valuesOf } from '../../cluster/components/haproxy/config-file.js';
import { listenersOf, type Listener } from '../../cluster/components/haproxy/listeners.js';
import { splitAddress } from '../../cluster/components/haproxy/servers.js';
import { POOLER_NAMES } from '../../cluster/components/router-models.js';
import { UsageError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { isSameRef } from '../../infra/remote/remote.js';
import { formatMapping, mayBeAddress, namesRoute, type Mapping } from '../shared/map-option.js';
import type { Place } from './place.js';
import type { RouteSearch } from './proxy.js';

const ALL_INTERFACES = ['', '*', '0.0.0.0', '::'];

/** The virtual IPs of these places, each with those that may have it. */
export function virtualIpsOf(places: readonly Place[]): { address: string; carriers: Place[] }[] {
  return [...new Set(places.flatMap(({ virtualIps = [] }) => virtualIps))].map((address) => ({
    address,
    carriers: places.filter(({ virtualIps }) => virtualIps?.includes(address)),
  }));
}

/** Whether a port of a place's HAProxy is open at the place's address. It may be bound to a virtual IP alone. */
export function isBoundAt({ address, service, virtualIps = [] }: Place, { front }: Listener): boolean {
  return valuesOf([front], 'bind')
    .flatMap(([list = '']) => list.split(',').map((one) => splitAddress(one).host))
    .some((host) => (address ? host === service || ALL_INTERFACES.includes(host) : !virtualIps.includes(host)));
}

/**
 * The ways in that belong to no single place: the virtual IPs, and other addresses that the user has named. In the
 * returned mappings, each is called by its address, and each place by its name.
 * @throws UsageError `MAP`
 */
export async function findAddresses(
  places: readonly Place[],
  search: RouteSearch,
): Promise<{ addresses: Place[]; map: Mapping[] }> {
  const virtual = virtualIpsOf(places).map(({ address, carriers }) => placeAt(address, carriers, search));
  const given = search.map.filter(namesRoute);
  const named = await Promise.all(given.map(async (one) => ({ ...one, service: await nameOf(one, places, virtual) })));
  const map = [...new Map(named.map((one) => [`${one.what} ${one.service}`, one])).values()];
  const isOfPlace = ({ service }: Mapping): boolean => places.some((place) => place.service === service);
  const listed = map.find((one) => !isOfPlace(one) && map.some((other) => other !== one && other.what === one.what));
  if (listed) {
    const message = `expected ${formatMapping(listed)} alone, got it in a list: only hosts and services make one`;
    throw new UsageError(message, { code: 'MAP' });
  }
  const others = map
    .filter((one) => !isOfPlace(one) && mayBeAddress(one))
    .map(({ service }) => service)
    .filter((service) => !virtual.some((one) => one.service === service));
  return { addresses: [...virtual, ...[...new Set(others)].map((one) => placeAt(one, [], search))], map };
}

/** Any other name stays a name, although it may have a host's address now: DNS may be what follows the leader. */
async function nameOf(mapping: Mapping, places: readonly Place[], virtual: readonly Place[]): Promise<string> {
  const { service, port, isVia } = mapping;
  const isVirtual = (address: string): boolean => virtual.some((one) => one.service === address);
  if (isVirtual(service)) return service;
  const place = places.find((one) => [one.service, one.ip, ...(one.addresses ?? [])].includes(service));
  if (place) return (await onlyVirtualIp(place, port, virtual)) ?? place.service;
  if (!isVia || virtual.length === 0) return service;
  const resolved = await within(lookup(service, { all: true }), service, timeout('answer')).catch(() => []);
  return resolved.find(({ address }) => isVirtual(address))?.address ?? service;
}

/** The virtual IP at which a place's HAProxy has that port, if it has it at no other address. */
async function onlyVirtualIp(place: Place, port: number | undefined, virtual: readonly Place[]) {
  if (!place.virtualIps?.length) return undefined;
  const all = listenersOf((await place.readHaproxy())?.sections ?? []);
  const meant = all.filter((one) => one.port === (port ?? one.port));
  if (meant.some((one) => isBoundAt(place, one))) return undefined;
  return virtual.find((one) => meant.some((listener) => isBoundAt(one, listener)))?.service;
}

/** A virtual IP has the programs of the place that holds it now. Of any other address nothing is known. */
function placeAt(address: string, carriers: readonly Place[], { reach, known }: RouteSearch): Place {
  const holder = carriers.find(({ addresses }) => addresses?.includes(address));
  const member = known.find(({ role, ref }) => role === 'patroni' && holder && isSameRef(ref, holder.ref));
  const hasPooler = POOLER_NAMES.some((name) => holder?.programs.has(name));
  const postgres = hasPooler ? undefined : member?.ports.get('postgres')?.container;
  return {
    service: address,
    ref: holder?.ref ?? { via: 'none', id: address },
    ip: address,
    programs: holder?.programs ?? new Set(),
    address: { carriers, holder },
    ports: (usual, ofHaproxy) => {
      if (ofHaproxy.length > 0) return [...ofHaproxy];
      return postgres === undefined ? (holder?.ports(usual, []) ?? []) : [postgres];
    },
    reach: async (port) => (reach ? reach({ host: address, port }, holder) : { host: address, port, container: port }),
    readHaproxy: () => holder?.readHaproxy() ?? Promise.resolve(null),
  };
}
