import type { Operations } from './operations.js';
import type { ProxyReachability } from './proxy-reachability.js';

/** Attempts of an outage that may follow one without an answer. */
const ATTEMPTS = 1;
/** The same once there is a new leader: the end of the outage is near. */
const HANDOVER_ATTEMPTS = 40;
/** Each of those waits this much longer than the one before, so that they last for two checks at `inter 3s`. */
const SPACING_STEP_MS = 8;
/** Beyond those, the probe tries only if the pool has not tried for this long: its time-out and back-off. */
const UNWATCHED_MS = 4000;

/**
 * Limits what a probe leaves in the user's proxy while its server is silent. HAProxy keeps the session of an attempt
 * that was given up, and Patroni's example configuration has room for only 100 (docs/reference/findings.md#leaked-sessions).
 */
export class ProxyBudget {
  private spent = 0;
  private begunMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly operations: Pick<Operations, 'lastAttemptMs' | 'lastAnsweredAttemptMs'>,
    private readonly reachability?: ProxyReachability,
  ) {}

  allowsAttempt(nowMs: number): boolean {
    if (!this.isServerSilent(nowMs)) return true;
    const most = this.reachability?.isHandover(nowMs) ? HANDOVER_ATTEMPTS : ATTEMPTS;
    const isDue = this.spent < most && nowMs - this.begunMs >= this.spent * SPACING_STEP_MS;
    return isDue || nowMs - this.operations.lastAttemptMs >= UNWATCHED_MS;
  }

  /** The probe begins an attempt. */
  begun(nowMs: number): void {
    if (this.isServerSilent(nowMs)) this.spent += 1;
    this.begunMs = nowMs;
  }

  /** The outage is over. */
  reset(): void {
    this.spent = 0;
  }

  /** Whether attempts reach the proxy, and neither the probe's latest one nor a later one has had an answer. */
  private isServerSilent(nowMs: number): boolean {
    return this.operations.lastAnsweredAttemptMs < this.begunMs && !this.reachability?.isBlocked(nowMs);
  }
}
