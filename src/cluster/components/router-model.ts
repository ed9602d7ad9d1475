import type { DurationRange } from '../../core/units.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { FailureMode } from '../../history/failure-mode.js';
import type { ProgramSetting } from './bound.js';

/** Which nodes a router sends sessions to, as its configuration says. */
export interface RoutingPolicy {
  /** No proxy chooses: a session goes to the node that has an address. */
  isAddress?: true;
  /** As the configuration words it: `OPTIONS /primary`, `target_session_attrs=any`. */
  text: string;
  /** For writes: only the leader is accepted. */
  leaderOnly: boolean;
  /** For reads: a leader is refused. */
  replicasOnly: boolean;
}

/** The timers of a router that looks for the leader at intervals. */
export interface Polling {
  title: string;
  /** The pause between two checks of a server that is down. */
  intervalMs: number;
  /** From its first good answer until it gets writes. */
  confirmMs: number;
  /** The settings that decide both. */
  settings: readonly ProgramSetting[];
  /** Those that decide how soon it drops a server. */
  dropSettings?: readonly ProgramSetting[];
  /** The pause of a pooler in front of the router, after a connection that has failed. */
  retryMs?: number | undefined;
}

/**
 * What a router contributes to predictions and verdicts, from the configuration in force. Pure: judge and report reach
 * it, so no file behind it may import a driver.
 */
export interface RouterModel {
  /** Its name in reports. */
  title: string;
  /** Whether we watch its own view of the servers, which shows when it routes to the new leader (T7). */
  hasView: boolean;
  /** The proxy behind it that chooses the server, and so shows T7. */
  routedBy?: (config: EffectiveConfig) => string;
  /** Whether clients connect to PostgreSQL's nodes themselves, without a program in between. */
  isDirect?: true;
  /** Whether an address leads to the leader itself: the route leads there (T7) once the leader has it. */
  movesAddress?: true;
  /** Whether it leads to the last leader until another member says that it leads, whatever the state of the last. */
  keepsLastLeader?: true;
  /** Whether a new session may get a connection that it has opened long before. */
  poolsConnections?: true;
  /** Whether it ends the sessions on a leader whose Patroni is silent. */
  endsSessions: boolean;
  /** Why sessions hang at it when a node falls silent, where it has no setting for that; as a clause. */
  whyHangs?: string;
  /** How long it is assumed to take to follow a new leader, where it has no `polling`. Absent: clients find it. */
  assumedMs?: number;
  /** How soon after the leader key was taken it may send writes there. Absent: at once. */
  leastRoutingMs?: (config: EffectiveConfig) => number;
  /** Absent, or undefined: it is told of a new leader, or nothing tells how it finds one. */
  polling?: (config: EffectiveConfig) => Polling | undefined;
  /** How long it sends writes to a leader whose REST API is silent or refuses connections. */
  untilGivenUp: (config: EffectiveConfig, rest: 'silent' | 'refused') => DurationRange;
  /**
   * How long sessions may hang at a leader whose host is silent, until it drops that server. `isFrozen`: the host's
   * kernel still accepts connections. Absent, or undefined: it drops none, or nothing tells when.
   */
  untilDropped?: (config: EffectiveConfig, isFrozen: boolean) => DurationRange | undefined;
  /** How long it may take to notice that a node has become a replica. */
  noticeMs: (config: EffectiveConfig) => number;
  /** How long an attempt to connect may wait for silent hosts and for a pooler, after such a failure of the leader. */
  attemptMs?: (config: EffectiveConfig, mode: FailureMode) => number;
  writePolicy: (config: EffectiveConfig) => RoutingPolicy;
  readPolicy: (config: EffectiveConfig) => RoutingPolicy;
  /** An endpoint in a sentence: "port 5000". */
  describeEndpoint: (endpoint: string) => string;
}
