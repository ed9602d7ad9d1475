import type { ClockOffset, ClockOrigin } from '../../core/clock.js';
import type { AcceptedConnections } from '../../core/accepted-connections.js';
import type { NewEvent } from '../../history/events.js';
import type { Backoff } from './pool.js';
import type { RouteTarget } from './dial.js';
import type { SessionTarget } from './session.js';

/** Configuration of the workload thread; plain data. */
export interface WorkloadConfig {
  clock: ClockOrigin;
  readWrite: RouteTarget;
  readOnly: RouteTarget;
  /** The proxy is the user's, so few attempts are made while it is silent (proxy-budget.ts). */
  sparesProxy?: boolean;
  /** Routes that get a small load of their own beside this one (core/connection-bounds.ts). */
  routes?: { name: string; readWrite: RouteTarget; readOnly: RouteTarget }[];
  /** Direct access to each node, by name. */
  direct: Record<string, SessionTarget>;
  /** The name of each node by its address, for those that do not know their name. */
  nodeNames?: Readonly<Record<string, string>>;
  writesPerSecond: number;
  readsPerSecond: number;
  writers: number;
  readers: number;
  /** How long a place of a pool waits before it reconnects. */
  backoff?: Backoff;
  /** For the jitter of the back-off. */
  seed?: number;
  /** The probes look less often while nothing happens. If absent, they always look as often as possible. */
  slowsWhenIdle?: boolean;
  /** By node. Where absent, the time at which a node executed a write is known from its answer only. */
  nodeClocks?: Record<string, ClockOffset>;
}

export type Rates = Pick<WorkloadConfig, 'writesPerSecond' | 'readsPerSecond'>;

export type ToWorkload =
  | { do: 'set-rates'; rates: Rates }
  | { do: 'drain' }
  | { do: 'route'; report: AcceptedConnections }
  /** Something happens: poll fast for this long. */
  | { do: 'speed-up'; forMs: number };
export type FromWorkload =
  /** `unanswered`: when each connection without a timeout began that still waits. */
  | { events: NewEvent[]; unanswered: number[] }
  | { drained: true }
  /** Something happens that the loads have seen first: operations hang. */
  | { spedUp: true };
