/** How many connections the harness may have to the cluster: the load keeps to it, the judge checks it. */

/**
 * Maximum of new sessions at one node within a second. Each costs a server about 14 ms of CPU (fork, authentication,
 * catalogue caches). A burst of them can keep a new leader down (docs/reference/findings.md#reconnect-storms).
 */
export const MAX_NEW_PER_SECOND = 25;

/** Connections in addition to the pools that look for the end of an outage: 8 in all. */
export const END_PROBES = { writes: 5, reads: 3 };

/** The load on a route that stands beside the one of the run: small, so that the routes hardly disturb each other. */
export const ROUTE_LOAD = {
  writesPerSecond: 10,
  sessions: 3,
  probes: 2,
  readsPerSecond: 10,
  readers: 2,
  readProbes: 1,
  /** During an outage, between attempts that cost a server nothing. With ten routes at 8 ms these took half a core. */
  outageIntervalMs: 25,
  /** How often one session of each pool is replaced. With twelve routes, once a second made 24 new ones a second. */
  rotateEveryMs: 3000,
  /** The sessions of the n-th such route count from n times this number on. The schema allows the load 100. */
  numbersApart: 1000,
};

/** New sessions at one node within a second for one such load, while there is room in the limit of the whole run. */
export const ROUTE_NEW_PER_SECOND = 8;

/** Of these, those that are always allowed: the first write and the first read show the end of the route's outage. */
export const ROUTE_FIRST_PER_SECOND = 2;
