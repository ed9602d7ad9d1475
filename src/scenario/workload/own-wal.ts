import type { NewEvent } from '../../history/events.js';

/** WAL that reaches a replica this long after the last write of any load is taken to come from the direct writes. */
const QUIET_MS = 2000;
/** A look older than this no longer tells what a node is. */
const CURRENT_MS = 1000;
/** The judge still learns this often that the primary takes writes (outage/silent-proxy.ts). */
const LONGEST_PAUSE_MS = 5000;

interface Look {
  t: number;
  target: string;
  inRecovery: boolean | undefined;
  receivedLsn: string | null | undefined;
  /** When WAL was last seen to arrive. */
  movedMs: number;
}

/**
 * Keeps the direct writes out of an election. A replica reads its own position before it asks for the others'
 * (`_is_healthiest_node` in patroni/ha.py). If WAL arrives in between, each finds the other ahead, and all wait for
 * another `loop_wait`. A primary that the load no longer reaches, as one whose Patroni hangs, would send none.
 */
export class OwnWal {
  /** By node; none for a node that did not answer the last time. */
  private readonly looks = new Map<string, Look>();
  /** The last acknowledgement to a load, or else its first attempt. */
  private loadMs = Number.POSITIVE_INFINITY;
  private written: { t: number; target: string } | undefined;

  follow(event: NewEvent): void {
    if (event.kind === 'write') this.loadMs = event.outcome === 'ok' ? event.t : Math.min(this.loadMs, event.t);
    else if (event.kind === 'direct-write' && event.outcome === 'ok') this.written = event;
    else if (event.kind === 'probe' && event.outcome !== 'ok') this.looks.delete(event.target);
    else if (event.kind === 'probe') {
      const { t, target, inRecovery, receivedLsn } = event;
      const before = this.looks.get(target) ?? { receivedLsn, movedMs: Number.NEGATIVE_INFINITY };
      const movedMs = before.receivedLsn === receivedLsn ? before.movedMs : t;
      this.looks.set(target, { t, target, inRecovery, receivedLsn, movedMs });
    }
  }

  /**
   * Whether this node gets no direct write now. No stale write is missed: a second primary ends the pause as soon as it
   * answers a probe or the load.
   */
  pauses(target: string, nowMs: number): boolean {
    if (this.written?.target !== target || nowMs - this.written.t >= LONGEST_PAUSE_MS) return false;
    const current = [...this.looks.values()].filter(({ t }) => nowMs - t < CURRENT_MS);
    const [primary, second] = current.filter(({ inRecovery }) => !inRecovery);
    const rivals = current.filter(({ inRecovery, movedMs }) => inRecovery && movedMs > this.loadMs + QUIET_MS);
    return primary?.target === target && !second && rivals.length > 1;
  }
}
