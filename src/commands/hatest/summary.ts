import type { Clock } from '../../core/clock.js';
import type { Endpoint } from '../../core/http.js';
import type { NodeAnswer } from './attempt.js';
import type { ErrorCount } from '../../verdict/measure/outage/find-outages.js';
import type { HatestSettings } from './hatest-settings.js';
import type { RouteSession } from './route-session.js';
import type { Tally } from './tally.js';
import { describeError, hintOn } from './describe-answer.js';

export type HatestVerdict = 'pass' | 'fail' | 'inconclusive';

export interface OutageSummary {
  /** ISO time in UTC of the last success before the outage. */
  from: string;
  /** ISO time in UTC of the first success after it, or of the end of the session. */
  to: string;
  ended: boolean;
  durationMs: number;
  /** The true outage was at most this much shorter. */
  uncertaintyMs: number;
  before: NodeAnswer | null;
  after: NodeAnswer | null;
  errors: ErrorCount[];
}

/** The document that `hatest --json` prints. Times are ISO in UTC. */
export interface HatestSummary {
  schemaVersion: 1;
  /** fail: acknowledged writes are missing, or two nodes took writes. inconclusive: that could not be determined. */
  verdict: HatestVerdict;
  cause: string | null;
  /** `host` and `port` are the first host; `hosts` has all where the route has several. */
  target: { host: string; port: number; hosts?: Endpoint[]; user: string; database: string; readOnly: boolean };
  run: string;
  startedAt: string;
  durationMs: number;
  rate: number;
  attempts: { attempted: number; ok: number; rejected: number; indeterminate: number };
  latencyMs: { p50: number; p99: number; max: number } | null;
  outages: OutageSummary[];
  longestOutageMs: number;
  /** Failed attempts that delayed no success. */
  failuresOutsideOutages: number;
  errors: ErrorCount[];
  answered: { answer: NodeAnswer; count: number; from: string; to: string }[];
  /** Null in read-only mode. The counts of the final read are null where it failed. */
  writes: {
    acknowledged: number;
    lost: number | null;
    lostNumbers: (readonly [first: number, last: number])[];
    indeterminate: number;
    recovered: number | null;
    unexpected: number | null;
    duplicated: number | null;
    acknowledgedLocallyOnly: number;
    stale: number;
    answeredByReadOnlyNode: number;
    readBackFrom: NodeAnswer | null;
    readBackFailure: string | null;
  } | null;
  /** Null in write mode. */
  freshness: { maxReplayLagMs: number | null; maxNewestRowMs: number | null; readsWithoutReceiver: number } | null;
  table: { name: string; dropped: string[] } | null;
  /** The longest delay of this program's own event loop; no timing is more precise. */
  harnessLateMs: number;
}

/** Maximum number of ranges of lost rows that are listed; a query of the table by the run's id gives all. */
export const SHOWN_RANGES = 5;

export type Route = Pick<RouteSession, 'settings' | 'run' | 'tally' | 'gaps' | 'found' | 'readFailure'>;

/** What all routes share. */
interface SummaryInput {
  startedAt: Date;
  startMs: number;
  /** The outages end with the load, not with the final read. */
  endMs: number;
  lateMs: number;
  clock: Pick<Clock, 'toWall'>;
  dropped: string[];
}

/** Builds the summary of a session. */
export function summarise(route: Route, input: SummaryInput): HatestSummary {
  const { settings, run, tally, gaps } = route;
  const { clock, endMs } = input;
  const [outages, writes] = [gaps.end(endMs), writesOf(route)];
  const { readOnly, rate } = settings;
  const { attempted, ok, rejected, indeterminate } = tally;
  const iso = (ms: number) => new Date(clock.toWall(ms)).toISOString();
  return {
    schemaVersion: 1,
    ...verdictOf(tally, writes),
    target: targetOf(settings),
    run,
    startedAt: input.startedAt.toISOString(),
    durationMs: endMs - input.startMs,
    rate,
    attempts: { attempted, ok, rejected, indeterminate },
    latencyMs: tally.latencyMs,
    outages: outages.map(({ fromMs, toMs, ...rest }) => ({
      from: iso(fromMs),
      to: iso(toMs),
      durationMs: toMs - fromMs,
      ...rest,
    })),
    longestOutageMs: outages.reduce((longest, { fromMs, toMs }) => Math.max(longest, toMs - fromMs), 0),
    failuresOutsideOutages: gaps.blips,
    errors: [...tally.errors.values()].sort((a, b) => b.count - a.count),
    answered: tally.seen.map(({ answer, count, firstMs, lastMs }) => ({
      answer,
      count,
      from: iso(firstMs),
      to: iso(lastMs),
    })),
    writes: readOnly ? null : writes,
    freshness: readOnly
      ? {
          maxReplayLagMs: tally.maxReplayLagMs,
          maxNewestRowMs: tally.maxNewestRowMs,
          readsWithoutReceiver: tally.notReceiving,
        }
      : null,
    table: readOnly ? null : { name: `${settings.table.schema}.${settings.table.name}`, dropped: input.dropped },
    harnessLateMs: input.lateMs,
  };
}

function targetOf({ hosts, user, database, readOnly }: HatestSettings): HatestSummary['target'] {
  const all = hosts.map(({ host, port }) => ({ host, port }));
  const [{ host, port }] = hosts;
  return { host, port, ...(all.length > 1 ? { hosts: all } : {}), user, database, readOnly };
}

type Writes = NonNullable<HatestSummary['writes']>;

function writesOf({ tally, found, readFailure }: Route): Writes {
  const { ledger } = tally;
  const fates = readFailure === null ? ledger.against(found?.present[0]) : null;
  return {
    acknowledged: ledger.acknowledged.size,
    lost: fates && fates.lost.size,
    lostNumbers: fates?.lost.ranges.slice(0, SHOWN_RANGES) ?? [],
    indeterminate: ledger.indeterminate.size,
    recovered: fates && fates.recovered.size,
    unexpected: fates && fates.unexpected.size,
    duplicated: fates && (found?.duplicated.length ?? 0),
    acknowledgedLocallyOnly: tally.localOnly,
    stale: tally.stale,
    answeredByReadOnlyNode: tally.readOnlyAnswers,
    readBackFrom: found?.answer ?? null,
    readBackFailure: readFailure,
  };
}

/** An outage is expected and no violation; a lost write is one. */
function verdictOf(tally: Tally, writes: Writes): Pick<HatestSummary, 'verdict' | 'cause'> {
  const { lost, unexpected, duplicated, readBackFailure } = writes;
  const fail = (cause: string) => ({ verdict: 'fail' as const, cause });
  if (lost) return fail(`${lost} acknowledged writes are missing`);
  if (tally.stale > 0)
    return fail(`${tally.stale} writes were acknowledged on an older timeline: two nodes took writes`);
  if (unexpected || duplicated) return fail(`${unexpected} rows are there unexpectedly, ${duplicated} more than once`);
  if (tally.ok === 0) {
    const [first] = [...tally.errors.values()].sort((a, b) => b.count - a.count);
    const why = first ? `: ${describeError(first)}${hintOn(first.code)}` : '';
    return { verdict: 'inconclusive', cause: `no attempt succeeded${why}` };
  }
  if (readBackFailure !== null) {
    return { verdict: 'inconclusive', cause: `what was acknowledged could not be read back: ${readBackFailure}` };
  }
  return { verdict: 'pass', cause: null };
}
