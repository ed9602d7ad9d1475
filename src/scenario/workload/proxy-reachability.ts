/** A report older than this no longer describes the present. */
const CURRENT_MS = 1000;
/** An attempt younger than this may not have reached the proxy when it was queried. */
const ON_ITS_WAY_MS = 20;
/** The checks of most proxies notice a new leader within this. */
const HANDOVER_MS = 10_000;

/**
 * Tells what silence at the proxy means. By its count of connections, ours may not reach it at all: then new attempts
 * cost no server anything. Just after a change of the leader it may lead to the old one as well, which has stopped:
 * then the next attempt may get through. Else each attempt waits at a server that may be overloaded.
 */
export class ProxyReachability {
  /** When the leader last changed. */
  newLeaderMs = Number.NEGATIVE_INFINITY;
  private total: number | null = null;
  private reportedMs = Number.NEGATIVE_INFINITY;
  private firstBegunMs: number | null = null;
  private blocked = false;
  private leader: string | undefined;

  /** An attempt to connect to the proxy has begun. */
  begun(atMs: number): void {
    this.firstBegunMs ??= atMs;
  }

  /** The proxy reports that it has accepted `total` connections. It was queried at `askedMs` and answered at `atMs`. */
  report(total: number, askedMs: number, atMs: number): void {
    const [before, begunMs] = [this.total, this.firstBegunMs];
    this.total = total;
    this.reportedMs = atMs;
    if (total !== before) this.blocked = false;
    else if (begunMs !== null && begunMs < askedMs - ON_ITS_WAY_MS) this.blocked = true;
    if (begunMs !== null && begunMs < askedMs) this.firstBegunMs = null;
  }

  isBlocked(nowMs: number): boolean {
    return this.blocked && nowMs - this.reportedMs < CURRENT_MS;
  }

  /** A node takes writes, as a session that does not go through the proxy has shown. */
  takesWrites(node: string, atMs: number): void {
    if (this.leader !== undefined && this.leader !== node) this.newLeader(atMs);
    this.leader = node;
  }

  newLeader(atMs: number): void {
    this.newLeaderMs = atMs;
  }

  isHandover(nowMs: number): boolean {
    return nowMs - this.newLeaderMs < HANDOVER_MS;
  }
}
