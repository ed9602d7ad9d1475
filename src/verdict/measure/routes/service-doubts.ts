import { formatDuration, plural } from '../../../core/units.js';
import type { ClientWrite, ServiceRecord, StatementError } from '../../../history/client.js';
import type { Analysis } from '../analysis.js';
import { countRepeats, THROTTLED } from '../outage/recovery.js';
import { durationOf, longest, type Interval } from '../../../core/interval.js';

/** Why a run cannot tell whether a service would pass. */
export interface ServiceDoubt {
  kind: 'unused' | 'throttled' | 'shared-errors';
  /** The rest of a clause that begins with the service's name. */
  text: string;
  remedy: string;
}

/** Fewer requests during an outage may all have been lucky. */
const TELLING_REQUESTS = 3;
/** The probes of an idle cluster write this rarely, so a shorter gap between their writes is no outage. */
const LEAST_OUTAGE_MS = 1000;

/** Whether a service answered as usual throughout the longest of these outages. */
export function hasMissedOutage(writes: readonly ClientWrite[], outages: readonly Interval[]): boolean {
  const outage = longest(outages);
  if (!outage) return false;
  const during = writes.filter(({ startMs }) => startMs > outage.fromMs && startMs < outage.toMs);
  const isUsual = ({ outcome, startMs, t }: ClientWrite): boolean =>
    outcome === 'ok' && t - startMs < durationOf(outage) / 2;
  return during.length >= TELLING_REQUESTS && during.every(isUsual);
}

/** For a service whose answers say nothing about the database. */
export function doubtUse(
  { checksData, isCached, usedDatabase }: ServiceRecord,
  writes: readonly ClientWrite[],
  analysis: Analysis,
): ServiceDoubt | undefined {
  if (checksData || isCached) return undefined;
  // A service that is known to use the database may have been spared an outage of the load's route.
  const isUnexplained = !usedDatabase || hasMissedOutage(writes, listTimesWithoutPrimary(analysis));
  const hasFailed = writes.some(
    ({ outcome, code }) => outcome !== 'ok' && outcome !== 'unanswered' && code !== THROTTLED,
  );
  const remedy =
    'Check that it does not write to another database. Then give it a URL that writes, or a `stored` query. If the ' +
    'URL is meant to work without the database, set `cached: true` in a file of clients.';
  if (isUnexplained && hasMissedOutage(writes, analysis.outage.all))
    return { kind: 'unused', text: 'answered as usual while the database took no writes', remedy };
  if (usedDatabase === false && !hasFailed)
    return { kind: 'unused', text: 'never showed any use of the database', remedy };
  return undefined;
}

/** The parts of the load's outages in which no node took a direct write either. */
function listTimesWithoutPrimary({ facts, outage }: Analysis): Interval[] {
  const takenMs = facts.directWrites.filter(({ outcome }) => outcome === 'ok').map(({ t }) => t);
  const parts = outage.all.flatMap(({ fromMs, toMs }) => {
    const ends = [...takenMs.filter((ms) => ms > fromMs && ms < toMs), toMs];
    return ends.map((endMs, index) => ({ fromMs: ends[index - 1] ?? fromMs, toMs: endMs }));
  });
  return parts.filter((part) => durationOf(part) > LEAST_OUTAGE_MS);
}

export function doubtRate(throttled: number): ServiceDoubt {
  return {
    kind: 'throttled',
    text: `rejected ${plural(throttled, 'request')} with HTTP 429, so its outage is unknown`,
    remedy: 'Lower its key `rate` in a file of clients, or raise its rate limit for the test.',
  };
}

/** For errors that fail the service if they are its own. */
export function doubtOwner(errors: readonly StatementError[], hasOtherPrograms: boolean): ServiceDoubt {
  const { node = 'a node', message = '' } = errors.at(-1) ?? {};
  const length = formatDuration((errors.at(-1)?.t ?? 0) - (errors[0]?.t ?? 0));
  const refused = `${plural(countRepeats(errors), 'statement')} that ${node} refused within ${length} with “${message}”`;
  return {
    kind: 'shared-errors',
    text: `may have sent ${refused}, but they may be another ${hasOtherPrograms ? 'application' : 'service'}'s`,
    remedy: hasOtherPrograms
      ? 'Look the statements up in the log of that node.'
      : 'Give each service a `stored` query, or test one service at a time.',
  };
}
