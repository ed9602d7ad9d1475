import { seededRandom } from '../../core/random.js';
import type { PollRate } from '../../history/poll-rate.js';
import type { RecordEvent } from '../../history/events.js';
import { EndProbe, type EndProbeOptions } from './end-probe.js';
import { Operations, type OperationOptions } from './operations.js';
import { outagePace } from './outage-pace.js';
import { Pool, type Backoff } from './pool.js';
import { ProxyBudget } from './proxy-budget.js';
import { Ticker } from './ticker.js';
import type { UntimedConnections } from './untimed.js';

export type { AttemptResult } from './operations.js';

export interface PacedOptions
  extends OperationOptions, Pick<EndProbeOptions, 'reachability' | 'identify' | 'hostTimeoutMs'> {
  name: string;
  /** The size of the pool. */
  sessions: number;
  record: RecordEvent;
  backoff?: Backoff;
  /** The interval in ms, at this moment of an outage, between attempts that cost a server nothing. */
  outageIntervalMs?: () => number;
  /** Maximum of connections in addition to the pool that look for the end of an outage. */
  probes?: number;
  /** The proxy is the user's, and may have room for few sessions. */
  sparesProxy?: boolean | undefined;
  /** How often one session, in turn, is replaced by a new one. */
  rotateEveryMs?: number | undefined;
  /** The same while nothing happens (history/poll-rate.ts). */
  idleRotateEveryMs?: number;
  untimed?: UntimedConnections | undefined;
  /** For the jitter of the back-off. */
  seed?: number;
  /** Timer of this load. If absent, the load has its own. */
  ticker?: Ticker;
  /** Raised while operations fail or hang. */
  pollRate?: PollRate | undefined;
}

const DEFAULT_BACKOFF: Backoff = { initialMs: 100, maxMs: 1000 };
const PROBES = 5;
const ROTATE_EVERY_MS = 500;

/**
 * An open-loop load on a pool of sessions. Operations are due on a fixed schedule, whether or not earlier ones have
 * been answered, and run on any free session. One that is due while no session is free is skipped, as in an application
 * that waits for its pool. During an outage a few sessions outside the pool look for its end (end-probe.ts).
 */
export class PacedLoad {
  private readonly operations: Operations;
  private readonly pool: Pool;
  private readonly probe: EndProbe;
  private intervalMs: number;
  private readonly outageIntervalMs: () => number;
  private dueAt = 0;
  private skippedFrom = 0;
  private skipped = 0;
  private readonly ticker: Ticker;
  private endBeat: () => void = () => undefined;

  constructor(private readonly options: PacedOptions) {
    const { clock, limit, sessions, reachability, identify, hostTimeoutMs, probes = PROBES } = options;
    const { pollRate, rotateEveryMs = ROTATE_EVERY_MS, idleRotateEveryMs = rotateEveryMs } = options;
    this.ticker = options.ticker ?? new Ticker(clock);
    this.intervalMs = 1000 / options.perSecond;
    this.outageIntervalMs = options.outageIntervalMs ?? outagePace();
    this.operations = new Operations(options, () => this.probe.end());
    this.pool = new Pool(this.operations, {
      size: sessions,
      clock,
      limit,
      backoff: options.backoff ?? DEFAULT_BACKOFF,
      random: seededRandom(options.seed ?? 0),
      rotateEveryMs: () => (pollRate?.isFast() === false ? idleRotateEveryMs : rotateEveryMs),
      keepReadOnlySession: (session) =>
        this.operations.isOutage(clock.now()) && this.probe.keepReadOnlySession(session),
    });
    const hasBudget = options.sparesProxy && hostTimeoutMs === undefined;
    this.probe = new EndProbe(sessions, this.operations, {
      clock,
      limit,
      reachability,
      budget: hasBudget ? new ProxyBudget(this.operations, reachability) : undefined,
      identify,
      hostTimeoutMs,
      intervalMs: this.outageIntervalMs,
      connections: () => probes,
      adopt: (session) => this.pool.adopt(session),
    });
  }

  start(): void {
    this.dueAt = this.ticker.nextMultiple(this.intervalMs, this.options.clock.now());
    this.endBeat = this.ticker.add(this.beat);
  }

  setRate(perSecond: number): void {
    this.intervalMs = 1000 / perSecond;
  }

  /** Starts nothing more and waits until every attempt has its outcome. Gives up after some seconds (operations.ts). */
  async drain(): Promise<void> {
    this.endBeat();
    this.options.untimed?.stop();
    this.pool.stop();
    await this.operations.drain();
    this.reportSkipped();
  }

  private readonly beat = (nowMs: number): number => {
    const isOutage = this.operations.isOutage(nowMs);
    this.pool.connect(nowMs);
    this.options.untimed?.tick(nowMs, isOutage);
    if (isOutage) {
      this.options.pollRate?.speedUp();
      this.probe.tick(nowMs);
    }
    // Missed beats are not made up after a stall of the event loop: the burst would distort the measurement.
    if (nowMs - this.dueAt > 10 * this.intervalMs) this.dueAt = this.ticker.nextMultiple(this.intervalMs, nowMs);
    for (; this.dueAt <= nowMs; this.dueAt += this.intervalMs) this.begin(nowMs, isOutage);
    return isOutage ? Math.min(this.dueAt, nowMs + this.outageIntervalMs()) : this.dueAt;
  };

  private begin(nowMs: number, isOutage: boolean): void {
    if (this.pool.run(nowMs, isOutage)) {
      this.reportSkipped();
      return;
    }
    if (this.skipped === 0) this.skippedFrom = nowMs;
    this.skipped += 1;
  }

  /** Records the operations that were due and skipped. Attempts under way, or the probe, covered that time. */
  private reportSkipped(): void {
    if (this.skipped === 0) return;
    const { clock, name, record } = this.options;
    const base = { kind: 'skipped' as const, t: clock.now(), unc: 0, src: name };
    record({ ...base, count: this.skipped, fromMs: this.skippedFrom, watched: true });
    this.skipped = 0;
  }
}
