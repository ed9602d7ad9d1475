import type { NewEvent, Probe } from '../../history/events.js';

/** A node that streams for this long has come back. */
const STEADY_MS = 2000;
/** How long a report waits for the old leader once writes are back: its host may stay away for good. */
const REJOIN_MS = 60_000;
/** How long a report waits for anything. What comes later is in no report. */
const LONGEST_MS = 15 * 60_000;

/** Tells when a failover is over: a new leader serves, and all others stream from it. */
export class Settling {
  private leader: string | undefined;
  private hasKeySinceMs = 0;
  /** When the leader last answered; null: it never has. */
  private answeredMs: number | null = null;
  private servesSinceMs: number | null = null;
  private isGivenUp = false;
  private readonly streamsSinceMs = new Map<string, number>();

  /** `isReadOnly`: sessions may stay on a replica and never see the new leader, so the probes of it count. */
  constructor(
    private readonly cluster: {
      members: () => readonly string[];
      isReadOnly: boolean;
      isStandbyCluster: () => boolean;
    },
    private readonly sinceMs: number,
  ) {}

  see(event: NewEvent): void {
    switch (event.kind) {
      case 'leader-key':
        this.leader = event.holder;
        this.hasKeySinceMs = event.t;
        this.servesSinceMs = null;
        break;
      case 'write':
      case 'read':
        if (event.node === this.leader) this.answered(event);
        break;
      case 'probe':
        if (this.isSeenByProbes && event.target === this.leader) this.answered(event);
        if (event.outcome !== 'ok' || event.walReceiver !== 'streaming') this.streamsSinceMs.delete(event.target);
        else if (!this.streamsSinceMs.has(event.target)) this.streamsSinceMs.set(event.target, event.t);
        break;
      default:
    }
  }

  /** Where no write ever succeeds. */
  private get isSeenByProbes(): boolean {
    return this.cluster.isReadOnly || this.cluster.isStandbyCluster();
  }

  /** The leader has answered an attempt. */
  private answered({ t, outcome, inRecovery }: Pick<Probe, 't' | 'outcome' | 'inRecovery'>): void {
    if (outcome !== 'ok' || (inRecovery && !this.cluster.isStandbyCluster())) return;
    this.answeredMs = t;
    this.servesSinceMs ??= t;
  }

  /** Where the next report begins: the new leader had the key and served, though it may have died since. */
  nextFromMs(nowMs: number): number {
    return Math.max(this.hasKeySinceMs + 1, (this.answeredMs ?? nowMs) - STEADY_MS);
  }

  /** Waits for nothing more. */
  giveUp(): void {
    this.isGivenUp = true;
  }

  isOver(nowMs: number): boolean {
    if (this.isGivenUp || nowMs - this.sinceMs > LONGEST_MS) return true;
    if (this.leader === undefined || this.servesSinceMs === null) return false;
    if (nowMs - this.servesSinceMs > REJOIN_MS) return true;
    const steady = (sinceMs: number | undefined) => sinceMs !== undefined && nowMs - sinceMs > STEADY_MS;
    return (
      steady(this.servesSinceMs) &&
      this.cluster.members().every((name) => name === this.leader || steady(this.streamsSinceMs.get(name)))
    );
  }
}
