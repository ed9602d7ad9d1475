import { EventEmitter } from 'node:events';
import { sleep } from '../../../core/wait.js';

const AGAIN_MS = 1000;

/** A watch over HTTP with the events of the npm client's watcher. It begins again whenever it ends, until `cancel`. */
export abstract class RenewedWatcher extends EventEmitter {
  protected readonly stop = new AbortController();
  private running = Promise.resolve();

  cancel(): Promise<void> {
    this.stop.abort();
    return this.running;
  }

  /** A subclass calls this at the end of its constructor, when its own fields are set. */
  protected begin(): void {
    this.running = this.run();
  }

  protected abstract follow(): Promise<void>;

  /** The observer's reads report a member that does not answer, and renew a watch whose index etcd has forgotten. */
  private async run(): Promise<void> {
    const { signal } = this.stop;
    while (!signal.aborted) {
      await this.follow().catch(() => undefined);
      await sleep(AGAIN_MS, signal).catch(() => undefined);
    }
  }
}
