import { isDcs } from '../../../cluster/components/dcs-models.js';
import { formatDuration, plural } from '../../../core/units.js';
import type { ClientStart, ClientWrite, StatementError } from '../../../history/client.js';
import { isProxyOf, routeOf } from '../../../history/route.js';
import type { Analysis } from '../analysis.js';
import { isDownAt } from '../events/downtimes.js';
import { countRepeats, THROTTLED } from '../outage/recovery.js';
import { durationOf, longest, type Interval } from '../../../core/interval.js';
import { listTimesWithoutPrimary } from './without-primary.js';

/** Why a run cannot tell whether a service or a function would pass. */
export interface ServiceDoubt {
  kind: 'unused' | 'throttled' | 'shared-errors';
  /** The rest of a clause that begins with the client's name. */
  text: string;
  remedy: string;
}

/** Fewer requests during an outage may all have been lucky. */
const TELLING_REQUESTS = 3;
/** The direct probe may notice this late that a node has begun or ceased to take writes. */
const PROBE_DELAY_MS = 250;

const USE_REMEDIES = {
  service:
    'Check that it does not write to another database. Then give it a URL that writes, or a `stored` query. If the ' +
    'URL is meant to work without the database, set `cached: true` in a file of clients.',
  function:
    'Check that it returns the promise of its write, lets errors through, and connects by its `route`. If it only ' +
    'reads, pass `readOnly: true` to measure().',
};

/** Whether a client answered as usual throughout the longest of these outages in which it got enough requests. */
export function hasMissedOutage(writes: readonly ClientWrite[], outages: readonly Interval[]): boolean {
  const asked = outages.map(({ fromMs, toMs }) => ({
    fromMs,
    toMs,
    during: writes.filter(({ startMs }) => startMs > fromMs && startMs < toMs),
  }));
  const outage = longest(asked.filter(({ during }) => during.length >= TELLING_REQUESTS));
  if (!outage) return false;
  return outage.during.every(({ outcome, startMs, t }) => outcome === 'ok' && t - startMs < durationOf(outage) / 2);
}

/** For a service or a function whose answers say nothing about the database. */
export function doubtUse(
  start: ClientStart,
  writes: readonly ClientWrite[],
  analysis: Analysis,
): ServiceDoubt | undefined {
  const { service, isFunction } = start;
  if (service ? service.checksData || service.isCached : !isFunction || start.isReadOnly) return undefined;
  const { usedDatabase } = service ?? start;
  const closed = [...listTimesWithoutPrimary(analysis), ...listTimesWithoutProxy(start, analysis)];
  // One that is known to use the database may have been spared an outage of the load's route.
  const isUnexplained = !usedDatabase || hasMissedOutage(writes, closed);
  const hasFailed = writes.some(
    ({ outcome, code }) => outcome !== 'ok' && outcome !== 'unanswered' && code !== THROTTLED,
  );
  const doubt = { kind: 'unused', remedy: USE_REMEDIES[service ? 'service' : 'function'] } as const;
  // A service's URL need not write, but each call of a function must.
  if ((isUnexplained && hasMissedOutage(writes, analysis.outage.all)) || (isFunction && succeedsWithin(writes, closed)))
    return { ...doubt, text: 'answered as usual while the database took no writes' };
  if (usedDatabase === false && !hasFailed) return { ...doubt, text: 'never showed any use of the database' };
  return undefined;
}

/** Whether some request began and succeeded well within one of these times. */
function succeedsWithin(writes: readonly ClientWrite[], times: readonly Interval[]): boolean {
  return times.some((time) => {
    const marginMs = Math.max(PROBE_DELAY_MS, durationOf(time) / 4);
    return writes.some(
      ({ outcome, startMs, t }) => outcome === 'ok' && startMs > time.fromMs + marginMs && t < time.toMs - marginMs,
    );
  });
}

/** The load's outages in which a proxy was down that this client connects through too. */
function listTimesWithoutProxy({ route, service }: ClientStart, analysis: Analysis): Interval[] {
  const { facts, outage } = analysis;
  const ofLoad = routeOf(facts.config);
  if (route !== ofLoad.name || (service && service.proxy === undefined)) return [];
  const proxies = (facts.start?.nodes ?? []).filter(
    ({ role, name }) => role !== 'patroni' && !isDcs(role) && isProxyOf(name, ofLoad),
  );
  return outage.all.filter(({ fromMs, toMs }) =>
    proxies.some(({ name }) => isDownAt(analysis, name, (fromMs + toMs) / 2)),
  );
}

export function doubtRate(throttled: number): ServiceDoubt {
  return {
    kind: 'throttled',
    text: `rejected ${plural(throttled, 'request')} with HTTP 429, so its outage is unknown`,
    remedy: 'Lower its key `rate` in a file of clients, or raise its rate limit for the test.',
  };
}

/** For errors that fail the client if they are its own. */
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
