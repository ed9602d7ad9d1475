import type { EffectiveConfig, ProgramsInForce } from './effective-config.js';

/** How the load of a run reached the cluster. */
export interface RouteRecord {
  /** Its name in the topology. */
  name: string;
  /** The component that routes: haproxy, libpq. */
  router: string;
  /** What tells its endpoint for writes from the one for reads: a port of a proxy, or a wanted session attribute. */
  write: string;
  read: string;
  /** The component that routes its reads, where they go past a pooler. */
  readRouter?: string;
  /** The service that routes, which is the proxy of its `proxy-server` events; absent where none is known. */
  service?: string;
  /** Those that may take over its address, or that take the reads. */
  standbys?: readonly string[];
  /** A known danger of this route, by its topology. */
  hazard?: string;
  /** For a client with a list of hosts: their number, and how the client of this run goes through them. */
  hosts?: number;
  connectTimeoutMs?: number;
  backoffMaxMs?: number;
  /** How long its writers wait for an answer, on a route where only that timeout ends a wait at a silent host. */
  writeTimeoutMs?: number;
}

/** A route that stands beside that of the load, with a small load of its own. */
export interface ExtraRoute extends RouteRecord {
  writesPerSecond: number;
  /** Absent where it was not read from. */
  readsPerSecond?: number;
  /** What its program runs with, where that is not what the route of the load has. */
  inForce?: ProgramsInForce;
}

/** The route of the default topology, which stands in while no configuration was read. */
export const DEFAULT_ROUTE: RouteRecord = { name: 'haproxy', router: 'haproxy', write: '5000', read: '5001' };

/** The route of a history, from its configuration in force. */
export function routeOf(config: { route?: RouteRecord | undefined } | null | undefined): RouteRecord {
  return config?.route ?? DEFAULT_ROUTE;
}

/** The configuration in force as it is on an extra route. */
export function configOn(config: EffectiveConfig, route: ExtraRoute): EffectiveConfig {
  return { ...config, ...route.inForce, route };
}

/** Whether a proxy belongs to a route. One through HAProxy that names no service has every proxy. */
export function isProxyOf(proxy: string, { service, standbys = [], router }: RouteRecord): boolean {
  return service === undefined ? router === DEFAULT_ROUTE.router : [service, ...standbys].includes(proxy);
}

/** Whether an operation took the route of the load, not one that stands beside it. */
export function isOfLoad(operation: object): boolean {
  return !('route' in operation) || operation.route === undefined;
}
