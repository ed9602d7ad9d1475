import { restOf } from '../../cluster/components/patroni/client.js';
import type { Observer } from '../../cluster/components/observer.js';
import type { Clock } from '../../core/clock.js';
import { getOnce } from '../../core/http.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { Ticker } from '../../scenario/workload/ticker.js';

const EVERY_MS = 100;
/** Answered without a query to PostgreSQL (patroni/api.py, do_GET_liveness). */
const PATH = '/liveness';
const TIMEOUT_MS = 500;
/** A silence is news for longer than any ttl that is in use. Patroni may also be down for good, with PostgreSQL up. */
const NEWS_MS = 2 * 60_000;

/** When a node fell silent; `unc`: it may have been this much earlier, in ms. */
export interface Silence {
  node: string;
  t: number;
  unc: number;
}

interface Options {
  leader: () => StackNode | undefined;
  clock: Clock;
  /** It rests on the wake-ups of the load, which cost more than the request. */
  ticker: Ticker;
  /** Called for each request without an answer in the first minutes of a silence. */
  silent: () => void;
}

/**
 * Asks Patroni of the leader for a sign of life, ten times a second. A frozen one shows in nothing else: its
 * PostgreSQL goes on, and the leader key stays until it expires.
 */
export class LeaderPulse implements Observer {
  /** The silence that goes on; null: the leader answers. */
  silence: Silence | null = null;
  private answered = { node: '', ms: 0 };
  private isAsking = false;
  private end: () => void = () => undefined;

  constructor(private readonly options: Options) {}

  start(): void {
    const { ticker } = this.options;
    this.end = ticker.add((nowMs) => {
      const node = this.options.leader();
      if (node && !this.isAsking) void this.ask(node, nowMs);
      return ticker.nextMultiple(EVERY_MS, nowMs + 1);
    });
  }

  stop(): void {
    this.end();
  }

  private async ask(node: StackNode, startMs: number): Promise<void> {
    const { name } = node;
    this.isAsking = true;
    try {
      await getOnce(restOf(node), PATH, TIMEOUT_MS);
      this.answered = { node: name, ms: startMs };
      this.silence = null;
    } catch {
      const unc = this.answered.node === name ? startMs - this.answered.ms : 0;
      if (this.silence?.node !== name) this.silence = { node: name, t: startMs, unc };
      if (startMs - this.silence.t < NEWS_MS) this.options.silent();
    } finally {
      this.isAsking = false;
    }
  }
}
