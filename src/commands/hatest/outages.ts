import { countFailures, OutageFinder, type ErrorCount, type Gap } from '../../verdict/measure/outage/find-outages.js';
import { chooseThresholds, longestUnseenMs, TIMEOUT } from '../../verdict/measure/outage/outage.js';
import type { NodeAnswer, StatementAttempt } from './attempt.js';

/** An outage as the summary of `hatest` has it. */
export interface StreamOutage {
  fromMs: number;
  /** The first success after the outage, or the end of the session. */
  toMs: number;
  /** False if the outage was still going on when the session ended. */
  ended: boolean;
  /**
   * The true outage was at most this much shorter: no attempts were made between the last success and the first
   * failure, nor between the last failure and the first success.
   */
  uncertaintyMs: number;
  /** The nodes of the last success before the outage and of the first one after it; null where there was none. */
  before: NodeAnswer | null;
  after: NodeAnswer | null;
  errors: ErrorCount[];
}

/** The outages of one route. The judge's rule finds them; this adds what the screen and the summary show. */
export class RouteOutages {
  /** Failures outside of outages: none of them delayed a success. Known once the session has ended. */
  blips = 0;
  private readonly finder: OutageFinder<StatementAttempt>;

  constructor(
    startMs: number,
    private readonly pacingMs: number,
    longestAttemptMs: number,
  ) {
    this.finder = new OutageFinder(chooseThresholds(pacingMs), startMs, longestAttemptMs);
  }

  /** The time of the last success, and whether an attempt has failed since. */
  get current(): { fromMs: number; failing: boolean; errors: readonly ErrorCount[] } {
    const { open } = this.finder;
    return { fromMs: open.fromMs, failing: open.failures !== undefined, errors: listErrors(open) };
  }

  add(attempt: StatementAttempt): void {
    this.finder.add(attempt);
  }

  /** Closes the session and returns all outages in order. */
  end(nowMs: number): StreamOutage[] {
    const gaps = this.finder.end(nowMs);
    const slowStart = gaps.find((gap) => isSlowStart(gap, this.pacingMs));
    this.blips = this.finder.strayFailures + (slowStart ? countFailures(slowStart) : 0);
    return gaps.filter((gap) => gap !== slowStart).map(describeOutage);
  }
}

function listErrors({ failures }: Gap<StatementAttempt>): ErrorCount[] {
  return [...(failures?.errors.values() ?? [])];
}

/** Whether a gap is only the wait for the first connection: nothing was refused, and at most the first attempts hung. */
function isSlowStart(gap: Gap<StatementAttempt>, pacingMs: number): boolean {
  const { firstMs = 0, lastMs = 0 } = gap.failures ?? {};
  const hasOnlyHung = listErrors(gap).every(({ code }) => code === TIMEOUT);
  return gap.last === null && gap.first !== null && hasOnlyHung && lastMs - firstMs < longestUnseenMs(pacingMs);
}

function describeOutage(gap: Gap<StatementAttempt>): StreamOutage {
  const { fromMs, toMs, last, first, failures } = gap;
  // The end of an unfinished outage is not uncertain.
  const provenMs = failures ? Math.max(0, (first ? failures.lastMs : toMs) - failures.firstMs) : 0;
  return {
    fromMs,
    toMs,
    ended: first !== null,
    uncertaintyMs: toMs - fromMs - provenMs,
    before: last?.answer ?? null,
    after: first?.answer ?? null,
    errors: listErrors(gap).sort((a, b) => b.count - a.count),
  };
}
