import type { Interval } from '../../core/interval.js';
import type { HistoryEvent, ProxyServer, Write } from '../../history/events.js';
import { awaitsOldLeader } from '../../verdict/model/strict-mode.js';
import { isRefusedByReplica } from '../../verdict/measure/routes/misroutes.js';
import { isOfLoad } from '../../history/route.js';
import { membersAt } from '../../cluster/components/sites.js';

/** The failed writes of one session, without a success between them. */
export interface Refusal extends Interval {
  /** The session's last success before them; 0 if it had none. */
  afterMs: number;
}

/** The current state that the runner needs to drive a scenario, derived from the events. */
export class ClusterView {
  /** Holder of the leader key; null while no node holds it. */
  leader: string | null = null;
  /** The node that took the leader key last, whether it still has it or not; null: none yet. */
  lastLeader: string | null = null;
  /** The one that led before it. Before the first change of a round, the same one. */
  oldLeader: string | null = null;
  /** When the leader key last went to another node. */
  leaderChangedAt = 0;
  /** The last acknowledged write of the load. */
  lastWrite: { t: number; node: string; timeline: number } | null = null;
  /** When each session, on any route, last had a write acknowledged, by its number. */
  readonly lastWriteOf = new Map<number, number>();
  /** The latest failures of each session, by its number. */
  readonly lastRefusalOf = new Map<number, Refusal>();
  /** When each driver or service last had a request answered well, by its name. */
  readonly lastOfClient = new Map<string, number>();
  /** The members whose PostgreSQL did not answer its last probe. */
  readonly silentNodes = new Set<string>();
  /** When a read of the load was last answered, in ms: by any node, and by a replica. Absent: never. */
  lastRead: { readonly any?: number; readonly replica?: number } = {};
  firstWriteAt: number | null = null;
  /** Number of writes of the load that were acknowledged, or that the route sent to a replica. */
  answered = 0;
  /** The member that was last seen to be a primary. */
  lastPrimary: { t: number; node: string } | null = null;
  /** Whether a new leader takes no write before the old one is back. */
  awaitsOldLeader = false;
  /** When each node has last logged that it demotes itself. */
  readonly demotedAt = new Map<string, number>();
  /** When the last fault took effect, or the last step began that a heal ends. */
  lastFaultAt = 0;
  /** When Patroni refused the last fault, such as a switchover; null if it did not. */
  refusedAt: number | null = null;
  /** The routes beside that of the load. */
  extraRoutes: readonly string[] = [];
  /** Those of them that have no known hazard, and so follow a failover. */
  safeRoutes: readonly string[] = [];
  private members = 0;
  /** By route beside that of the load: the last write acknowledged there. */
  readonly lastOnRoute = new Map<string, { t: number; node: string }>();
  /** The last state of each server behind each proxy's port for writes. */
  private readonly writeServers = new Map<string, ProxyServer>();

  get isRoutedToOldLeader(): boolean {
    const hasMoved = this.oldLeader !== this.lastLeader;
    return hasMoved && [...this.writeServers.values()].some(({ server, up }) => up && server === this.oldLeader);
  }

  readonly follow = (event: HistoryEvent): void => {
    if (event.kind === 'run-start') this.members = membersAt(event.nodes).length;
    if (event.kind === 'config') this.awaitsOldLeader = awaitsOldLeader(event.patroni, this.members);
    if (event.kind === 'log' && event.tag === 'demoting') this.demotedAt.set(event.node, event.t);
    if (event.kind === 'config' && event.routes) {
      this.extraRoutes = event.routes.map(({ name }) => name);
      this.safeRoutes = event.routes.filter(({ hazard }) => hazard === undefined).map(({ name }) => name);
    }
    if (event.kind === 'client-write' && event.outcome === 'ok') this.lastOfClient.set(event.client, event.t);
    if (event.kind === 'probe' && event.outcome !== 'ok') this.silentNodes.add(event.target);
    if (event.kind === 'probe' && event.outcome === 'ok') this.silentNodes.delete(event.target);
    if (event.kind === 'step' && event.isHealable) this.lastFaultAt = event.t;
    if (event.kind === 'fault' && event.stage === 'effective') {
      this.lastFaultAt = event.t;
      this.refusedAt = event.outcome === 'refused' ? event.t : null;
    }
    if (event.kind === 'probe' && event.inRecovery === false) this.lastPrimary = { t: event.t, node: event.target };
    if (event.kind === 'proxy-server' && event.backend === 'postgres_rw')
      this.writeServers.set(`${event.proxy} ${event.port} ${event.server}`, event);
    if (event.kind === 'leader-key') {
      this.leader = event.op === 'put' ? (event.holder ?? null) : null;
      if (this.leader !== null && this.leader !== this.lastLeader) {
        this.oldLeader = this.lastLeader ?? this.leader;
        this.lastLeader = this.leader;
        this.leaderChangedAt = event.t;
      }
    }
    if (event.kind === 'write' && event.outcome === 'ok') this.lastWriteOf.set(event.writer, event.t);
    if (event.kind === 'write' && event.outcome !== 'ok') this.followRefusal(event);
    if (event.kind === 'write' && event.outcome === 'ok' && isOfLoad(event)) {
      this.lastWrite = { t: event.t, node: event.node ?? '', timeline: event.timeline ?? 0 };
      this.firstWriteAt ??= event.t;
      this.answered += 1;
    }
    if (event.kind === 'write' && isOfLoad(event) && isRefusedByReplica(event, this.leader)) this.answered += 1;
    if (event.kind === 'read' && event.outcome === 'ok' && isOfLoad(event))
      this.lastRead = event.inRecovery ? { any: event.t, replica: event.t } : { ...this.lastRead, any: event.t };
    if (event.kind === 'write' && event.outcome === 'ok' && event.route !== undefined)
      this.lastOnRoute.set(event.route, { t: event.t, node: event.node ?? '' });
  };

  private followRefusal({ writer, t }: Write): void {
    const [earlier, afterMs] = [this.lastRefusalOf.get(writer), this.lastWriteOf.get(writer) ?? 0];
    this.lastRefusalOf.set(writer, { afterMs, fromMs: earlier?.afterMs === afterMs ? earlier.fromMs : t, toMs: t });
  }
}
