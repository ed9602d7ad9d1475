import { isIP } from 'node:net';
import type { Engine } from '../../infra/docker/engine.js';
import { isSameRef } from '../../infra/remote/remote.js';
import { movesVirtualIps } from '../inspect/virtual-ips.js';
import { addressOf, namesOf } from './containers.js';
import type { ContainerHost } from './hosts.js';
import { placeOf, type Place } from '../find/place.js';
import type { RouteSearch } from '../find/proxy.js';
import { portsOf, reachOf } from './reach.js';
import { routesAmong, type FoundRoutes } from '../find/routes.js';

/** As `routesAmong`, for containers. */
export async function findRoutes(
  engine: Engine,
  hosts: readonly ContainerHost[],
  search: Omit<RouteSearch, 'signs'>,
): Promise<FoundRoutes> {
  const places = await Promise.all(hosts.map((host) => placeOfContainer(engine, host)));
  const members = search.known.filter(({ role }) => role === 'patroni');
  const names = members.flatMap(({ name, ref }) => [
    name,
    ...hosts.filter((host) => isSameRef(host.ref, ref)).flatMap(({ container }) => namesOf(container)),
  ]);
  // A proxy may reach the members by their published ports.
  return routesAmong(places, { ...search, signs: { names, foreignPorts: [], hasAllAddresses: false } });
}

/** It goes by its service. Any other name in `--via` is an address, which may lead to another container later. */
async function placeOfContainer(engine: Engine, host: ContainerHost): Promise<Place> {
  const { container } = host;
  const place = await placeOf(host, {
    ports: (usual, ofHaproxy) => portsOf(container, [...usual, ...ofHaproxy]),
    reach: (port) => Promise.resolve(reachOf(container, port, engine)),
  });
  const addresses = host.programs.some(movesVirtualIps) ? host.addresses.filter((one) => isIP(one) !== 0) : [];
  return { ...place, service: container.service, ip: addressOf(container), addresses };
}
