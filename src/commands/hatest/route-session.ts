import { randomUUID } from 'node:crypto';
import type { Clock } from '../../core/clock.js';
import type { ChaosError } from '../../core/errors.js';
import { messageOf } from '../../core/errors.js';
import { ABANDONED } from '../../scenario/workload/classify.js';
import type { PacedLoad } from '../../scenario/workload/paced.js';
import type { Session } from '../../scenario/workload/session.js';
import type { StatementAttempt } from './attempt.js';
import { openerFor, patient, withSession, type Open } from './connect.js';
import { readBack, type RowsFound } from './final-read.js';
import type { ErrorCount } from '../../verdict/measure/outage/find-outages.js';
import { RouteOutages } from './outages.js';
import type { HatestSettings } from './hatest-settings.js';
import { reads, steadyPace, writes, type Pace } from './loads.js';
import { dropTable } from './table.js';
import { Tally } from './tally.js';
import { cancelWaitingCommits } from './backend-limit.js';

/** Called for every attempt with an outcome. `gap` is the time since the last success, with the failures in it. */
export type OnAttempt = (
  attempt: StatementAttempt,
  gap: { fromMs: number; failing: boolean; errors: readonly ErrorCount[] },
) => void;

interface Options {
  settings: HatestSettings;
  /** Its place among the routes, from 0. */
  index: number;
  /** If absent, sessions are opened at the hosts of `settings`. */
  open?: Open;
  /** If absent, it is steady. */
  pace?: Pace;
  clock: Clock;
  attempt: OnAttempt;
  fatal: (error: ChaosError) => void;
}

/** The load of one route with its counts, its outages and its rows: they are marked by the id of the run. */
export class RouteSession {
  readonly run: string = randomUUID();
  readonly settings: HatestSettings;
  readonly tally = new Tally();
  readonly gaps: RouteOutages;
  /** What the final read found, or why it failed; both null where nothing was written. */
  found: RowsFound | null = null;
  readFailure: string | null = null;
  private readonly load: PacedLoad;
  private isOver = false;

  constructor(options: Options) {
    const { settings, index, clock, attempt: onAttempt, fatal } = options;
    const { open = openerFor(settings), pace = steadyPace(settings, clock) } = options;
    this.settings = settings;
    this.gaps = new RouteOutages(clock.now(), 1000 / settings.rate, longestAttempt(settings));
    const record = (attempt: StatementAttempt) => {
      // Aborted by the end of the session: neither a success nor a failure.
      if (this.isOver && attempt.code === ABANDONED) return;
      const { current } = this.gaps;
      this.tally.add(attempt);
      this.gaps.add(attempt);
      onAttempt(attempt, attempt.outcome === 'ok' ? current : this.gaps.current);
    };
    const context = { settings, index, clock, open, record, fatal, pace };
    this.load = settings.readOnly ? reads(context) : writes(context, this.run);
  }

  start(): void {
    this.load.start();
  }

  /** Ends the load and waits for what is on its way. */
  async drain(): Promise<void> {
    this.isOver = true;
    await this.load.drain();
  }

  /** Reads the rows back through this route. A failure is reported and hides no other result. */
  async finalRead(leave: AbortSignal): Promise<void> {
    try {
      if (this.tally.hasWritten) this.found = await readBack(this.settings, this.run, leave);
    } catch (error) {
      this.readFailure = leave.aborted ? 'skipped on request' : messageOf(error);
    }
  }

  /** Drops the table of these sessions through this route. Returns the names of what was dropped. */
  drop(signal: AbortSignal, runs: readonly string[]): Promise<string[]> {
    const { settings } = this;
    const drop = (session: Session) => dropTable(session, settings.table, runs);
    return withSession(patient(settings), drop, signal).finally(() => cancelWaitingCommits([settings]));
  }
}

/**
 * Connecting has two steps of connectTimeoutMs each, tried with and without TLS; then up to four statements follow.
 * Several hosts are tried in turn, and each that answers is asked whether it is read-only.
 */
function longestAttempt({ hosts, connectTimeoutMs, statementTimeoutMs }: HatestSettings): number {
  const perHost = 4 * connectTimeoutMs + (hosts.length > 1 ? statementTimeoutMs : 0);
  return hosts.length * perHost + 4 * statementTimeoutMs;
}
