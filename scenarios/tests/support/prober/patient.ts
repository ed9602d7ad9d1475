import pg from 'pg';
import type { Address } from './writer.js';

const EVERY_MS = 100;

/** One session without any timeout, as an application that has set none has it. It ends with its first error. */
export class PatientSession {
  private readonly client: pg.Client;
  private sentMs: number | undefined;
  private longestMs = 0;
  private timer: NodeJS.Timeout | undefined;
  private isOver = false;

  constructor(address: Address) {
    this.client = new pg.Client({ ...address, application_name: 'prober without a timeout' });
    this.client.on('error', () => this.stop());
    this.client.connect().then(
      () => this.ask(),
      () => this.stop(),
    );
  }

  /** Returns the longest that a statement has waited for its answer, or for the end of the session. */
  stop(): number {
    this.endWait();
    this.isOver = true;
    clearTimeout(this.timer);
    this.client.connection.stream.destroy();
    return Math.round(this.longestMs);
  }

  private ask(): void {
    if (this.isOver) return;
    this.sentMs = performance.now();
    this.client.query('SELECT 1').then(
      () => {
        this.endWait();
        this.timer = setTimeout(() => this.ask(), EVERY_MS);
      },
      () => this.stop(),
    );
  }

  private endWait(): void {
    if (this.sentMs !== undefined) this.longestMs = Math.max(this.longestMs, performance.now() - this.sentMs);
    this.sentMs = undefined;
  }
}
