import type { Base } from './events.js';
import type { ExtraRoute, RouteRecord } from './route.js';

/** What the programs beside Patroni run with, each under its name in the table of settings. */
export interface ProgramsInForce {
  /** Absent where there is no HAProxy. */
  haproxy?: {
    rwCheck: string;
    roCheck: string;
    interMs: number;
    fastinterMs: number;
    downinterMs: number;
    fall: number;
    rwRise: number;
    roRise: number;
    timeoutCheckMs: number;
    timeoutConnectMs: number;
    onMarkedDown: string;
    /** `spread-checks` of a user's file: each pause between two checks varies by up to this much. */
    spreadPercent?: number;
    /** Whether a user's file sets `timeout check`. If it does not, `timeoutCheckMs` is `interMs`. */
    hasTimeoutCheck?: boolean;
    /** Whether the stack kept it from freezing connections. Absent in older histories, and for a user's own proxy. */
    hasWorkaround?: boolean;
  };
  /** What moves an address; absent where none does. */
  vip?: {
    advertIntMs?: number;
    checkIntervalMs?: number;
    weight?: number;
    answersHigher?: boolean;
    gratuitousArp?: boolean;
    vipManagerIntervalMs?: number;
    /** By the user's own files: the pause between two looks, and the time from a good one until it has the address. */
    admission?: { intervalMs: number; confirmMs: number };
    /** The timers of the user's keepalived. Absent in older histories. */
    vrrp?: VrrpTimers;
    /** Only in an estimate: how long the user's keepalived takes to follow a new leader, and to leave a failed holder. */
    keepalived?: { followMs: number; leaveMs: number };
    /** It is not known whether the user's vip-manager watches etcd, or polls it. */
    isReleaseUnknown?: true;
  };
  /** Absent where there is no logical subscriber. `slot`: what keeps its slot through a failover. */
  subscriber?: { slot: string };
  /** Absent where there is no PgBouncer. */
  pgbouncer?: {
    /** Where it connects to, as its configuration has it: a host, or several. */
    host: string;
    poolMode: string;
    serverConnectTimeoutMs: number;
    serverLoginRetryMs: number;
    queryWaitTimeoutMs: number;
  };
}

/** A pooler that the load may go through, on a route whose parts are not seen. */
export interface UsersPooler {
  /** PgBouncer's server_login_retry; absent where its file was not read. */
  loginRetryMs?: number | undefined;
  /** It follows the leader, and so meets every failover. Otherwise each member has its own. */
  isCentral: boolean;
}

/** What decides when the DCS has a leader again, and when it ends a session. */
export interface DcsInForce {
  /** etcd's election timeout. */
  electionMs?: number;
  /** Patroni uses etcd's API 2, whose keys expire by themselves. */
  lacksLeases?: true;
  /** A health check that ends a session besides ttl. */
  sessionCheck?: string;
  /** A Patroni's agent is a server of Consul, so it has no DCS without that one. */
  agentIsServer?: true;
  /** Autopilot also removes such a server when it fails, with its sessions. */
  removesServers?: true;
  /** Consul's factor of its election timeouts, where it is above 1. */
  raftMultiplier?: number;
  /** The DCS is a user's, and nothing has told its timers. Bounds then go by the program, not by our stack. */
  isUnread?: true;
}

/** The configuration in force (Patroni's GET /config and log warnings, HAProxy's settings), never that of a file. */
export interface EffectiveConfig extends Base, ProgramsInForce {
  kind: 'config';
  patroni: {
    ttlMs: number;
    loopWaitMs: number;
    retryTimeoutMs: number;
    maximumLagOnFailoverBytes: number;
    primaryStartTimeoutMs: number;
    synchronousMode: boolean;
    /** Present if a commit waits for any of the synchronous standbys (synchronous_mode: quorum). */
    quorumCommit?: true;
    synchronousModeStrict: boolean;
    failsafeMode: boolean;
    /** In strict mode, a new leader's commits wait until its Patroni has named a standby that streams. */
    choosesStandby?: true;
    /** primary_race_backoff, where it is in force. */
    raceBackoffMs?: number;
    /** PostgreSQL's wal_receiver_status_interval, where the stack sets it. */
    statusIntervalMs?: number;
    /** PostgreSQL's wal_sender_timeout, where a fix would shorten it. No history has it. */
    senderTimeoutMs?: number;
    /** Running replicas whose tags keep them from confirming a commit in strict mode. Only `watch` records it. */
    unconfirmingReplicas?: number;
  };
  /** Absent where the DCS has no such setting, and in older histories. */
  dcs?: DcsInForce;
  /** Only of a user's cluster. */
  pooler?: UsersPooler;
  /** Absent in older histories; ask history/route.ts. */
  route?: RouteRecord;
  /** The routes beside that of the load; absent where there are none. */
  routes?: ExtraRoute[];
  /**
   * What the report lists besides, as text by name: pass-through settings of the scenario, found in force on every
   * node, or the clocks of a cluster that `watch` has seen.
   */
  free?: { [name: string]: string };
}

/** The settings that delay a move of the virtual IP. */
export interface VrrpTimers {
  advertMs: number;
  intervalMs: number;
  rise: number;
  fall: number;
  preemptDelayMs: number;
}
