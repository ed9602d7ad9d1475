import type { Clock } from '../../core/clock.js';
import type { HistoryEvent } from '../../history/events.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { DEMOTED_WITHIN_MS, findReactionMs } from '../../scenario/file/worst-case.js';
import { isObstacle, RETRIES_MS } from '../../verdict/measure/rejoin/stuck-node.js';

/** Beyond one cycle of Patroni's HA loop: a standby tries its primary again every 5 s. */
const QUIET_MS = 6000;
/** Each look judges the whole history. */
const EVERY_MS = 2000;

interface History {
  readonly events: readonly HistoryEvent[];
}

/** Tells the runner when further waiting can no longer change the verdict. */
export class VerdictFollower {
  /** The states that were seen since the runner last acted. One that comes back, as in a crash loop, is no progress. */
  private readonly seen = new Set<string>();
  /** The nodes that are rewinding or cloning, which may log nothing for a long time. */
  private readonly copying = new Set<string>();
  private movedMs = 0;
  /** Until then, a timer of Patroni may still be running. */
  private reactsUntilMs = 0;
  private lookedMs = Number.NEGATIVE_INFINITY;
  private hasFailed = false;
  private hasAnswers = false;

  constructor(
    private readonly scenario: Scenario,
    private readonly history: History,
    private readonly clock: Pick<Clock, 'now'>,
    private readonly timers: { ttlMs: number; loopWaitMs: number },
  ) {}

  readonly follow = (event: HistoryEvent): void => {
    const isAction = event.kind === 'fault' || event.kind === 'step';
    if (isAction) this.seen.clear();
    const strikes = event.kind === 'step' || (event.kind === 'fault' && event.stage === 'effective');
    if (strikes && !(event.kind === 'fault' && event.outcome === 'refused'))
      this.reactsUntilMs = event.t + findReactionMs(this.timers) + DEMOTED_WITHIN_MS;
    if (event.kind === 'log' && (/^(?:rewind|basebackup)-(?!start)/.test(event.tag) || isObstacle(event.tag)))
      this.copying.delete(event.node);
    const state = isAction ? event.kind : nameState(event);
    if (state === undefined || this.seen.has(state)) return;
    this.seen.add(state);
    if (event.kind === 'log' && (event.tag === 'rewind-start' || event.tag === 'basebackup-start'))
      this.copying.add(event.node);
    // The judge calls a node stuck once it has failed for two attempts. An earlier end would hide that from the user.
    const provingMs = event.kind === 'log' && isObstacle(event.tag) ? this.timers.loopWaitMs + RETRIES_MS : 0;
    this.movedMs = Math.max(this.movedMs, event.t + provingMs);
  };

  /** Whether nothing moves any more, the run has failed whatever may still come, and no node may still rejoin. */
  readonly isDecided = async (): Promise<boolean> => {
    const nowMs = this.clock.now();
    if (this.copying.size > 0) return false;
    if (nowMs < Math.max(this.reactsUntilMs, this.movedMs + this.timers.loopWaitMs + QUIET_MS)) return false;
    if (nowMs - this.lookedMs < EVERY_MS) return this.hasAnswers;
    this.lookedMs = nowMs;
    const { hasFailedAlready, isRejoinOpen } = await import('../../verdict/checks/failed-already.js');
    const { events } = this.history;
    this.hasFailed ||= hasFailedAlready(this.scenario, events);
    this.hasAnswers = this.hasFailed && !isRejoinOpen(this.scenario, events, nowMs);
    return this.hasAnswers;
  };
}

/** Returns what an event says about the state of the cluster; undefined if it says nothing. */
function nameState(event: HistoryEvent): string | undefined {
  switch (event.kind) {
    case 'leader-key':
      return `key ${event.holder}`;
    case 'member':
      return `member ${event.node} ${event.role} ${event.state} ${event.timeline} ${event.replicationState}`;
    case 'proxy-server':
      return `server ${event.proxy} ${event.backend} ${event.server} ${event.detail}`;
    case 'vip':
      return `address ${event.node} ${event.held}`;
    case 'log':
      return `log ${event.node} ${event.tag}`;
    case 'write':
      return event.outcome === 'ok' ? `write ${event.route} ${event.node}` : undefined;
    default:
      return undefined;
  }
}
