import type { NewEvent } from '../../history/events.js';

/** How much of the past is kept: longer than any ttl that is in use, so that a report begins before the failure. */
const KEEP_MS = 90_000;
/** Dropping costs a copy, so it is not done for each event. */
const DROP_EVERY_MS = 10_000;

/**
 * The events of the last minutes, and the last state of everything that changed before. Memory is bounded, unless
 * `hold` keeps what is there for a report.
 */
export class RecentEvents {
  private events: NewEvent[] = [];
  private readonly states = new Map<string, NewEvent>();
  private droppedMs = 0;
  private isHeld = false;

  add(event: NewEvent): void {
    this.events.push(event);
    if (!this.isHeld && event.t - this.droppedMs > DROP_EVERY_MS) this.drop(event.t);
  }

  /** Keeps everything from now on, until `release`. */
  hold(): void {
    this.isHeld = true;
  }

  /** Ends `hold`, and drops what came before `fromMs`: the next report begins there. */
  release(fromMs: number): void {
    this.isHeld = false;
    this.dropBefore(fromMs);
  }

  /** The states at the beginning, dated there, and all events since. */
  get all(): NewEvent[] {
    const fromMs = this.events[0]?.t ?? 0;
    return [...[...this.states.values()].map((event) => ({ ...event, t: fromMs, unc: 0 })), ...this.events];
  }

  private drop(nowMs: number): void {
    this.droppedMs = nowMs;
    this.dropBefore(nowMs - KEEP_MS);
  }

  private dropBefore(ms: number): void {
    const first = this.events.findIndex(({ t }) => t >= ms);
    for (const event of this.events.splice(0, first < 0 ? this.events.length : first)) {
      const key = stateKey(event);
      if (key !== null) this.states.set(key, event);
    }
  }
}

/** What the event is the state of; null: it says nothing about later. */
function stateKey(event: NewEvent): string | null {
  switch (event.kind) {
    case 'leader-key':
    case 'config':
      return event.kind;
    case 'member':
      return `member ${event.node}`;
    case 'dcs-key':
      return `dcs-key ${event.key}`;
    default:
      return null;
  }
}
