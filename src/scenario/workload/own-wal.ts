import type { NewEvent } from '../../history/events.js';

/** WAL that reaches a replica this long after the last write of any load is taken to come from the direct writes. */
const QUIET_MS = 2000;
/** A look older than this no longer tells what a node is. */
const CURRENT_MS = 1000;
/** The judge still learns this often that the primary takes writes (outage/silent-proxy.ts). */
const LONGEST_PAUSE_MS = 5000;

interface Look {
  t: number;
  role: 'primary' | 'streaming' | 'other';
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
  private readonly looks = new Map<string, Look>();
  private loadWroteMs = Number.POSITIVE_INFINITY;
  private probeWroteMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly nodes: number) {}

  follow(event: NewEvent): void {
    if (event.kind === 'write' && event.outcome === 'ok') this.loadWroteMs = event.t;
    else if (event.kind === 'direct-write' && event.outcome === 'ok') this.probeWroteMs = event.t;
    else if (event.kind === 'probe') {
      const { t, target, receivedLsn } = event;
      const before = this.looks.get(target);
      const movedMs = before && before.receivedLsn === receivedLsn ? before.movedMs : t;
      this.looks.set(target, { t, role: roleOf(event), receivedLsn, movedMs });
    }
  }

  /** Whether the primary gets no direct write now. None could be stale, since every other node is seen to stream. */
  pauses(nowMs: number): boolean {
    if (this.nodes < 3 || nowMs - this.probeWroteMs >= LONGEST_PAUSE_MS) return false;
    const current = [...this.looks.values()].filter(({ t }) => nowMs - t < CURRENT_MS);
    const fed = current.filter(({ role, movedMs }) => role === 'streaming' && movedMs > this.loadWroteMs + QUIET_MS);
    return fed.length === this.nodes - 1 && current.some(({ role }) => role === 'primary');
  }
}

function roleOf({ outcome, inRecovery, walReceiver }: Extract<NewEvent, { kind: 'probe' }>): Look['role'] {
  if (outcome !== 'ok') return 'other';
  if (!inRecovery) return 'primary';
  return walReceiver === 'streaming' ? 'streaming' : 'other';
}
