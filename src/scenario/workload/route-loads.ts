import { ROUTE_LOAD } from '../../core/connection-bounds.js';
import type { NewEvent } from '../../history/events.js';
import type { ConnectionLimit } from './connection-limit.js';
import { readLoad, writeLoad, type Load, type LoadContext } from './load.js';
import type { WorkloadConfig } from './protocol.js';
import { ProxyReachability } from './proxy-reachability.js';

/** The loads of the routes that stand beside that of the run, each with pools and writers of its own. */
export function routeLoads(config: WorkloadConfig, context: LoadContext & { limit: ConnectionLimit }): Load[] {
  const {
    writesPerSecond,
    sessions: writers,
    probes,
    readsPerSecond,
    readers,
    readProbes,
    outageIntervalMs,
    rotateEveryMs,
  } = ROUTE_LOAD;
  const { backoff, seed = 0, routes = [] } = config;
  return routes.flatMap(({ name, readWrite, readOnly }, index) => {
    const place = index + 1;
    const first = place * ROUTE_LOAD.numbersApart;
    const shared = {
      seed: seed + place,
      outageIntervalMs,
      rotateEveryMs,
      ...(backoff ? { backoff } : {}),
    };
    const own = {
      ...context,
      record: (event: NewEvent) => context.record(onRoute(event, name)),
      limit: context.limit.forRoute(name),
      // The count of a proxy is of all its clients; it cannot tell whether the few of this route reach it.
      reachability: new ProxyReachability(),
    };
    return [
      writeLoad({ readWrite, writesPerSecond, writers, probes, firstWriter: first, ...shared }, own),
      readLoad({ readOnly, readsPerSecond, readers, probes: readProbes, firstReader: first, ...shared }, own),
    ];
  });
}

function onRoute(event: NewEvent, route: string): NewEvent {
  const { kind } = event;
  return kind === 'write' || kind === 'read' || kind === 'skipped' || kind === 'untimed-connect'
    ? { ...event, route }
    : event;
}
