import { setImmediate } from 'node:timers/promises';
import type { Clock } from '../../core/clock.js';
import { PROTOCOL_VIOLATION } from '../../core/sqlstates.js';
import { ABANDONED, classify, TIMEOUT } from './classify.js';
import type { Connection, NewConnections } from './connection-limit.js';
import type { Progress, Session } from './session.js';

export interface AttemptResult {
  ok: boolean;
  /** `good`: it can be used again. `read-only`: its node takes no writes now, but may later. `broken`: unusable. */
  session: 'good' | 'read-only' | 'broken';
  /** The node that answered, if it named itself. */
  node?: string;
  /** The code of a failure. */
  code?: string;
}

/** Opens a connection; `signal` aborts an attempt that is no longer needed. */
export type Open = (signal: AbortSignal, progress: Progress) => Promise<Session>;

export interface OperationOptions {
  perSecond: number;
  clock: Clock;
  limit: NewConnections;
  open: Open;
  /** Records a failed attempt to connect. */
  connectFailed: (slot: number, startMs: number, error: unknown) => void;
  /** Runs and records one operation on an open session. */
  execute: (slot: number, startMs: number, session: Session) => Promise<AttemptResult>;
}

/** Codes of attempts that the load itself ended. They say nothing about the server or the proxy. */
const GIVEN_UP: ReadonlySet<string> = new Set([TIMEOUT, ABANDONED]);

/** For an attempt to connect that is not the pool's. */
export interface Attempt {
  /** The server has begun to answer. */
  heard: () => void;
  /** The proxy or the network has ended the attempt. */
  turnedAway: () => void;
}

/** Without a success for this long the service counts as away, whether operations hang or no session can be opened. */
const HANGING_MS = 100;
/** For a slow load the limit is this many of its intervals instead, if that is longer than HANGING_MS. */
const HANGING_INTERVALS = 2;
/**
 * A failure is an outage only if this many intervals pass without a success. Shorter gaps are the pace and its jitter.
 */
const FAILING_INTERVALS = 2;
/** When the load ends, operations without an answer after this time are given up. */
const DRAIN_MS = 5000;

/** Opens the sessions of a load and runs its operations. Their outcomes tell whether the service is up. */
export class Operations {
  /** The node of the last success. */
  lastNode: string | undefined;
  /** How long the latest server that answered a new session took to begin, in ms. */
  answerMs = 0;
  /** When the latest attempt to connect began. */
  lastAttemptMs = Number.NEGATIVE_INFINITY;
  /** The same of those that a server answered, or that were turned away. */
  lastAnsweredAttemptMs = Number.NEGATIVE_INFINITY;
  private readonly connections = new Map<Session, Connection>();
  /** Operations and attempts to connect without an outcome yet. */
  private underWay = 0;
  /** Called when nothing is under way any more. */
  private idle: () => void = () => undefined;
  private readonly opening = new Set<AbortController>();
  private lastOkMs: number;
  private failedSince = false;

  constructor(
    private readonly options: OperationOptions,
    /** Called when a success ends an outage. */
    private readonly onRecovered: () => void,
  ) {
    this.lastOkMs = options.clock.now();
  }

  /** Whether operations fail or have no outcome, with no success since. */
  isOutage(nowMs: number): boolean {
    const intervalMs = 1000 / this.options.perSecond;
    const sinceMs = nowMs - this.lastOkMs;
    if (this.failedSince && sinceMs > FAILING_INTERVALS * intervalMs) return true;
    return sinceMs > Math.max(HANGING_MS, HANGING_INTERVALS * intervalMs);
  }

  /** Opens a session. Returns null if that failed; the failure is recorded. */
  async open(slot: number, startMs: number, controller: AbortController, attempt?: Attempt): Promise<Session | null> {
    const { limit, open, connectFailed } = this.options;
    const connection = limit.begin();
    this.lastAttemptMs = startMs;
    const answered = () => (this.lastAnsweredAttemptMs = Math.max(this.lastAnsweredAttemptMs, startMs));
    const firstByte = (host?: string) => {
      answered();
      this.answerMs = this.options.clock.now() - startMs;
      connection.heard(host);
      attempt?.heard();
    };
    this.opening.add(controller);
    this.underWay += 1;
    try {
      const session = await open(controller.signal, { firstByte });
      this.connections.set(session, connection);
      connection.opened();
      return session;
    } catch (error) {
      const { code } = classify(error, 'connect');
      if (code === PROTOCOL_VIOLATION) connection.refusedByPooler();
      connection.close();
      if (!controller.signal.aborted) this.failed(startMs);
      if (!GIVEN_UP.has(code)) {
        answered();
        attempt?.turnedAway();
      }
      connectFailed(slot, startMs, error);
      return null;
    } finally {
      this.opening.delete(controller);
      this.end();
    }
  }

  /** Runs one operation. The caller keeps or discards the session afterwards. */
  async run(slot: number, startMs: number, session: Session): Promise<AttemptResult> {
    this.underWay += 1;
    try {
      const result = await this.options.execute(slot, startMs, session);
      if (result.node !== undefined) this.connections.get(session)?.identify(result.node);
      if (result.code === PROTOCOL_VIOLATION) this.connections.get(session)?.refusedByPooler();
      if (result.ok) this.succeeded(result.node);
      else this.failed(startMs);
      return result.session === 'broken' || session.usable ? result : { ...result, session: 'broken' };
    } finally {
      this.end();
    }
  }

  discard(session: Session): void {
    this.connections.get(session)?.close();
    this.connections.delete(session);
    session.drop();
  }

  /** Waits for the outcome of everything under way. Gives up after DRAIN_MS. */
  async drain(): Promise<void> {
    for (const controller of this.opening) controller.abort();
    const giveUp = setTimeout(() => this.discardAll(), DRAIN_MS);
    // Work that ends may start other work, for example the first operation of a new session.
    while (this.underWay > 0) {
      await new Promise<void>((resolve) => (this.idle = resolve));
      await setImmediate();
    }
    clearTimeout(giveUp);
    this.discardAll();
  }

  private end(): void {
    this.underWay -= 1;
    if (this.underWay === 0) this.idle();
  }

  /** Marks a failure. One that began before the last success says nothing new. */
  private failed(startMs: number): void {
    if (startMs > this.lastOkMs) this.failedSince = true;
  }

  private succeeded(node: string | undefined): void {
    const now = this.options.clock.now();
    const ended = this.isOutage(now);
    this.lastOkMs = now;
    this.failedSince = false;
    if (node !== undefined) this.lastNode = node;
    if (ended) this.onRecovered();
  }

  private discardAll(): void {
    for (const session of [...this.connections.keys()]) this.discard(session);
  }
}
