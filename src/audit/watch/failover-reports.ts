import type { Clock } from '../../core/clock.js';
import { sleep } from '../../core/wait.js';
import type { NewEvent } from '../../history/events.js';
import { RecentEvents } from './recent-events.js';
import { Settling } from './settling.js';

const CHECK_EVERY_MS = 500;

/** A failover that is over. */
export interface SeenFailover {
  /** From before the failure until `endMs`. */
  events: NewEvent[];
  endMs: number;
}

interface Options {
  clock: Pick<Clock, 'now'>;
  /** The names of all members. */
  members: () => readonly string[];
  /** Whether no route writes. */
  isReadOnly: boolean;
  /** Whether it follows another cluster, so that its leader is in recovery, too. */
  isStandbyCluster: () => boolean;
  /** Called twice a second until the failover is over. */
  waiting: () => void;
  /** Writes one report. The next one waits until it is done. */
  write: (seen: SeenFailover) => Promise<void>;
  /** Called for each report that could not be written. */
  failed: (error: unknown) => void;
}

/** Follows the leader key, and has a report written for each failover. */
export class FailoverReports {
  /** The last holder of the leader key. */
  leader: string | undefined;
  private readonly recent = new RecentEvents();
  private settling: Settling | null = null;
  private written: Promise<void> = Promise.resolve();
  private isStopped = false;

  constructor(private readonly options: Options) {}

  see(event: NewEvent): void {
    this.recent.add(event);
    this.settling?.see(event);
    if (event.kind !== 'leader-key') return;
    const before = this.leader;
    this.leader = event.holder ?? before;
    if (before !== undefined && event.holder !== before && !this.settling && !this.isStopped) this.begin(event);
  }

  /** Begins no further report, and waits for those that are due. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.settling?.giveUp();
    await this.written;
  }

  private begin(event: NewEvent): void {
    this.recent.hold();
    const settling = new Settling(this.options, event.t);
    settling.see(event);
    this.settling = settling;
    this.written = Promise.all([this.settled(settling), this.written])
      .then(([seen]) => this.options.write(seen))
      .catch(this.options.failed);
  }

  private async settled(settling: Settling): Promise<SeenFailover> {
    const { clock, waiting } = this.options;
    while (!settling.isOver(clock.now())) {
      waiting();
      await sleep(CHECK_EVERY_MS);
    }
    const endMs = clock.now();
    const events = this.recent.all.filter(({ t }) => t <= endMs);
    // Writing the report takes seconds. A failover in that time belongs to the next one.
    this.settling = null;
    this.recent.release(settling.nextFromMs(endMs));
    return { events, endMs };
  }
}
