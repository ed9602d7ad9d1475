import type { Clock } from '../../core/clock.js';
import { MAX_NEW_PER_SECOND, ROUTE_FIRST_PER_SECOND, ROUTE_NEW_PER_SECOND } from '../../core/connection-bounds.js';

/** The part of the limit that the pools may use. The rest is for the sessions that look for the end of an outage. */
const POOL_NEW_PER_SECOND = 17;
const WINDOW_MS = 1000;
/** A server that can answer does so within this. An older attempt without an answer is one at a silent route. */
const SOON_MS = 250;

/** One connection of the load, from the attempt to open it until it is closed. */
export interface Connection {
  /** A server has begun to answer; `host`: which one, of several that are tried in turn. It may not be the last. */
  heard(host?: string): void;
  /** The session is open: no other server will have to answer. */
  opened(): void;
  /** Sets the node that the connection leads to, once it is known. */
  identify(node: string): void;
  /** The answer came from a pooler that has no server. It cost no node a session, and so does not count. */
  refusedByPooler(): void;
  close(): void;
}

interface Answered {
  atMs: number;
  by: Client;
  node?: string;
}

/** The name of a route beside that of the load; for the load itself, LOAD. */
type Client = string;
const LOAD = '';
const isLoad = (by: Client) => by === LOAD;

/** What a load asks before it connects, and tells of its connections. */
export interface NewConnections {
  begin(): Connection;
  /** Whether one more attempt stays within the limit. */
  mayOpen(forWhat: 'pool' | 'probe'): boolean;
  /** Minimum interval after an attempt that was answered, which spreads new sessions evenly. A list is `atEachNode`. */
  spacingMs(atEachNode?: boolean): number;
}

/** Counts over the connections of all loads within a period. */
export interface ConnectionCounts {
  /** Maximum of connections open or being opened at the same time. */
  held: number;
  /** Attempts to connect. */
  begun: number;
  /** Maximum of new sessions that one node began to answer within any second. */
  newPerSecond: number;
}

/** Counts the connections of all loads of a run, and limits how many new ones a node has to answer. */
export class ConnectionLimit implements NewConnections {
  private held = 0;
  /** Attempts that no server has answered yet. */
  private readonly waiting = new Set<{ readonly by: Client; readonly sinceMs: number }>();
  private answered: Answered[] = [];
  private period: ConnectionCounts = { held: 0, begun: 0, newPerSecond: 0 };

  /** `newLeaderMs`: when another node last began to take writes. */
  constructor(
    private readonly clock: Clock,
    private readonly newLeaderMs = () => Number.NEGATIVE_INFINITY,
  ) {}

  begin(by: Client = LOAD): Connection {
    const attempt = { by, sinceMs: this.clock.now() };
    this.held += 1;
    this.waiting.add(attempt);
    this.period.begun += 1;
    this.period.held = Math.max(this.period.held, this.held);
    let answer: Answered | undefined;
    let isOpen = true;
    const waitsNoMore = () => void this.waiting.delete(attempt);
    return {
      heard: (host) => {
        if (!this.waiting.has(attempt)) return;
        if (host === undefined) waitsNoMore();
        answer = { atMs: this.clock.now(), by, ...(host === undefined ? {} : { node: host }) };
        this.answered.push(answer);
        this.period.newPerSecond = Math.max(this.period.newPerSecond, this.busiest());
      },
      opened: waitsNoMore,
      identify: (node) => {
        if (answer) answer.node = node;
      },
      refusedByPooler: () => {
        if (answer?.node === undefined) this.answered = this.answered.filter((other) => other !== answer);
      },
      close: () => {
        waitsNoMore();
        if (isOpen) this.held -= 1;
        isOpen = false;
      },
    };
  }

  /**
   * As in NewConnections, even if the server answers all pending attempts now. Sessions of extra routes do not count:
   * they must not keep the load from seeing the end of its outage.
   */
  mayOpen(forWhat: 'pool' | 'probe'): boolean {
    const most = forWhat === 'pool' ? POOL_NEW_PER_SECOND : MAX_NEW_PER_SECOND;
    return this.pendingOf(LOAD) < most;
  }

  spacingMs(atEachNode = false): number {
    const nodes = atEachNode ? 1 : this.countByNode().named.size;
    return WINDOW_MS / MAX_NEW_PER_SECOND / Math.max(1, nodes);
  }

  /**
   * The limit for the load of one more route. The first session of each route comes at once: it shows the end of the
   * route's outage. Any other waits until there is room in the limit of the whole run. Routes that are turned away all
   * through an outage (a list of hosts, a PgBouncer without a server) would fill it otherwise.
   */
  forRoute(name: string): NewConnections {
    return {
      begin: () => this.begin(name),
      mayOpen: (forWhat) => {
        if (forWhat === 'probe' && this.hasNotTriedNewLeader(name)) return true;
        if (this.pendingOf(name) >= ROUTE_NEW_PER_SECOND) return false;
        const isFirst = this.busiest(name) + this.waitingOf(name, SOON_MS) < ROUTE_FIRST_PER_SECOND;
        return (forWhat === 'probe' && isFirst) || this.hasRoomForRoute();
      },
      spacingMs: () => WINDOW_MS / ROUTE_NEW_PER_SECOND,
    };
  }

  /**
   * Whether all of a route's answers in this second came before the new leader took writes. Waiting for the next
   * second would add up to 0.9 s to its outage.
   */
  private hasNotTriedNewLeader(route: Client): boolean {
    const own = this.recent().filter(({ by }) => by === route);
    return own.length > 0 && own.every(({ atMs }) => atMs < this.newLeaderMs()) && this.waitingOf(route, SOON_MS) === 0;
  }

  /** Whether one more attempt on an extra route leaves room for the load, and for the first ones of other routes. */
  private hasRoomForRoute(): boolean {
    const ofRoutes = this.countWaiting((by) => !isLoad(by), SOON_MS);
    return this.busiest() + this.countWaiting(isLoad) + ofRoutes < POOL_NEW_PER_SECOND;
  }

  private waitingOf(client: Client, withinMs?: number): number {
    return this.countWaiting((by) => by === client, withinMs);
  }

  /** Attempts without an answer that began within the last `withinMs`. */
  private countWaiting(counts: (by: Client) => boolean, withinMs = Number.POSITIVE_INFINITY): number {
    const sinceMs = this.clock.now() - withinMs;
    let count = 0;
    for (const attempt of this.waiting) if (counts(attempt.by) && attempt.sinceMs >= sinceMs) count += 1;
    return count;
  }

  /** New sessions of the last second at the busiest node, if it answers all attempts under way now. */
  private pendingOf(client: Client): number {
    return this.busiest(client) + this.waitingOf(client);
  }

  /** Returns the counts since the last call. */
  takeCounts(): ConnectionCounts {
    const counts = this.period;
    this.period = { held: this.held, begun: 0, newPerSecond: this.busiest() };
    return counts;
  }

  private recent(): readonly Answered[] {
    const sinceMs = this.clock.now() - WINDOW_MS;
    if ((this.answered[0]?.atMs ?? Infinity) < sinceMs)
      this.answered = this.answered.filter(({ atMs }) => atMs >= sinceMs);
    return this.answered;
  }

  /** New sessions of the last second at the busiest node. One without a node name counts for each. */
  private busiest(only?: Client): number {
    const { unnamed, named } = this.countByNode(only);
    return unnamed + Math.max(0, ...named.values());
  }

  private countByNode(only?: Client): { unnamed: number; named: ReadonlyMap<string, number> } {
    const named = new Map<string, number>();
    let unnamed = 0;
    for (const { node, by } of this.recent()) {
      if (only !== undefined && by !== only) continue;
      if (node === undefined) unnamed += 1;
      else named.set(node, (named.get(node) ?? 0) + 1);
    }
    return { unnamed, named };
  }
}
