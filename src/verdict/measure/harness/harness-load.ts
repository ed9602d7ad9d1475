import { poolModesIn } from '../../../cluster/components/router-models.js';
import { END_PROBES, MAX_NEW_PER_SECOND, ROUTE_FIRST_PER_SECOND, ROUTE_LOAD } from '../../../core/connection-bounds.js';
import type { Write } from '../../../history/events.js';
import type { ExtraRoute } from '../../../history/route.js';
import type { Analysis } from '../analysis.js';
import { TIMEOUT } from '../outage/outage.js';
import { findMax } from '../../../core/extremes.js';

/** What the harness itself asked of the cluster. */
export interface HarnessLoad {
  /** The most connections that were open or being opened at the same time. */
  held: number;
  maxHeld: number;
  /** The most new sessions that one node began to answer within a second. */
  newPerSecond: number;
  maxNewPerSecond: number;
  /** The most sessions at one server, including those that the load gave up on; null: not observed. */
  serverSessions: number | null;
  /** Null: the number of sessions at a server is not judged. */
  maxServerSessions: number | null;
  /** Event ids of the periods in which the load exceeded either of its limits. */
  above: number[];
  /** Event ids of the probes that found more than `maxServerSessions`. */
  crowded: number[];
}

type Judged = Pick<Analysis, 'facts' | 'scenario'>;

/**
 * Sessions in the database of the load that are not the load's: three of the direct probe (one of them given up while
 * its write waits for a standby), three autovacuum workers, and two for a logical subscriber.
 */
const BESIDE_LOAD = 8;
/** The default of a scenario's `statementTimeout` (scenario/file/schema.ts). */
export const USUAL_TIMEOUT_MS = 30_000;
/** By the clock of the run, a timer may fire some ms early. */
const TIMER_ERROR_MS = 100;

/** The most connections of the load of an extra route. */
function mostOn({ readsPerSecond }: ExtraRoute): number {
  const { sessions, probes, readers, readProbes } = ROUTE_LOAD;
  return sessions + probes + (readsPerSecond === undefined ? 0 : readers + readProbes);
}

/** First sessions of an extra route may come at any time (workload/connection-limit.ts): of a write, and of a read. */
function firstOn({ readsPerSecond }: ExtraRoute): number {
  return readsPerSecond === undefined ? 0 : ROUTE_FIRST_PER_SECOND;
}

/**
 * The most sessions that a load with the usual time-out can have at one server. Each connection may have left one
 * behind: a backend that waits for its standby does not notice that its client is gone
 * (docs/reference/findings.md#session-pile-up), nor does one behind a proxy that was cut off. Each write that was given up only
 * after the usual time-out may have left one more.
 *
 * Null where the number says nothing about the harness: a project that is not ours has other clients in the same
 * database, a pooler keeps sessions of its own, and a scenario sets a shorter time-out to let sessions pile up.
 */
function mostAtServer({ facts, scenario }: Judged, maxHeld: number): number | null {
  const { stack, load } = scenario;
  if (stack.project !== undefined || poolModesIn(facts.config).length > 0) return null;
  // A surge or a command has sessions of its own.
  if (facts.steps.some(({ effect }) => effect !== 'none')) return null;
  // The pools of real drivers are in the same database.
  if (facts.clients.starts.length > 0) return null;
  if (load.statementTimeout.ms < USUAL_TIMEOUT_MS || scenario.userOptions?.clientTimeoutMs) return null;
  const starts = 1 + facts.background.filter(({ ended }) => ended !== undefined).length;
  const ofPgbench = starts * (stack.background?.clients ?? 0);
  return 2 * maxHeld + BESIDE_LOAD + ofPgbench + facts.allWrites.unacknowledged.filter(reachedUsualTimeout).length;
}

/** Whether a write was given up only after the usual time-out. */
function reachedUsualTimeout({ code, startMs, t }: Write): boolean {
  return code === TIMEOUT && t - startMs >= USUAL_TIMEOUT_MS - TIMER_ERROR_MS;
}

/** Null for a history from before connections were counted. */
export function harnessLoadOf({ facts, scenario }: Judged): HarnessLoad | null {
  const { connections, sessions, probes, extraRoutes } = facts;
  if (connections.length === 0) return null;
  const ofRoutes = extraRoutes.reduce((sum, { record }) => sum + mostOn(record), 0);
  const maxHeld = sessions + END_PROBES.writes + END_PROBES.reads + ofRoutes;
  const maxNew = extraRoutes.reduce((sum, { record }) => sum + firstOn(record), MAX_NEW_PER_SECOND);
  const maxServerSessions = mostAtServer({ facts, scenario }, maxHeld);
  const above = connections.filter(({ held, newPerSecond }) => held > maxHeld || newPerSecond > maxNew);
  const crowded = probes.filter((probe) => (probe.sessions ?? 0) > (maxServerSessions ?? Number.POSITIVE_INFINITY));
  const most = (of: (one: (typeof connections)[number]) => number) => findMax(connections.map(of));
  return {
    held: most(({ held }) => held),
    maxHeld,
    newPerSecond: most(({ newPerSecond }) => newPerSecond),
    maxNewPerSecond: maxNew,
    serverSessions: probes.reduce<number | null>(
      (max, one) => (one.sessions === undefined ? max : Math.max(max ?? 0, one.sessions)),
      null,
    ),
    maxServerSessions,
    above: above.map(({ id }) => id),
    crowded: crowded.map(({ id }) => id),
  };
}
