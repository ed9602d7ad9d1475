import type { StatementError } from '../../../history/client.js';
import { lowerBound } from '../../../core/sorted.js';
import type { Interval } from '../../../core/interval.js';
import { TIMEOUT } from '../outage/outage.js';
import { countRepeats, identifyError, THROTTLED, type ClientRequest } from '../outage/recovery.js';
import { findMax } from '../../../core/extremes.js';

/** The errors in the nodes' logs that concern one service, in order of time. */
export interface ServiceErrors {
  own: StatementError[];
  /** They may as well be those of another program. */
  shared: StatementError[];
}

/** How strongly the requests that a service had under way speak for an error being its own. */
const EVIDENCE = { none: 0, stored: 1, underWay: 2, failed: 3 } as const;

/** An error is attributed together with this many repeats on each side, since one may meet any request by chance. */
const NEIGHBOURS = 5;
/** Evidence counts if this share of those repeats has it. Two services may send the same statement in turn. */
const LEAST_SHARE = 1 / 3;
/** The count of an event may include errors from before the time that is compared. */
const QUOTED_SHARE = 0.75;
/** A line gets its time when the engine reads it. */
const STAMP_DELAY_MS = 10;
/** A request that fails because of an error does so within this time. */
const REPORTED_WITHIN_MS = 250;

/**
 * Attributes the logged errors to the services, by name. A node's log does not name the program behind a statement, so
 * an error belongs to the service with the strongest evidence. `hasOtherPrograms`: the cluster serves others too, so
 * errors that it had before the fault are taken to be theirs.
 */
export function attributeErrors(
  errors: readonly StatementError[],
  requestsByService: ReadonlyMap<string, readonly ClientRequest[]>,
  { faultMs, hasOtherPrograms }: { faultMs: number; hasOtherPrograms: boolean },
): Map<string, ServiceErrors> {
  const services = [...requestsByService].map(([name, requests]) => {
    const answered = requests.filter(({ outcome }) => outcome !== 'unanswered').sort((a, b) => a.t - b.t);
    const longestMs = answered.reduce((most, { startMs, t }) => Math.max(most, t - startMs), 0);
    const found: ServiceErrors = { own: [], shared: [] };
    return { name, answered, longestMs, found };
  });
  for (const repeats of Map.groupBy(errors, identifyError).values()) {
    if (hasOtherPrograms && repeats.some(({ t }) => t <= faultMs)) continue;
    const evidence = services.map((service) => repeats.map((error) => weighEvidence(error, service)));
    for (const [index, error] of repeats.entries()) {
      const [from, to] = [Math.max(0, index - NEIGHBOURS), index + NEIGHBOURS + 1];
      const weights = evidence.map((all) => findUsualWeight(all.slice(from, to)));
      const strongest = findMax(weights);
      const suspects = services.filter((_service, place) => weights[place] === strongest);
      const isCertain = strongest === EVIDENCE.failed || (suspects.length === 1 && !hasOtherPrograms);
      for (const { found } of suspects) found[isCertain ? 'own' : 'shared'].push(error);
      if (strongest !== EVIDENCE.failed) continue;
      const time = { fromMs: repeats[from]?.t ?? error.t, toMs: (repeats[to] ?? repeats.at(-1) ?? error).t };
      if (areAllQuoted(errors, error.message, time, suspects)) continue;
      for (const [place, { found }] of services.entries())
        if (weights[place] === EVIDENCE.underWay) found.shared.push(error);
    }
  }
  for (const { found } of services) for (const list of [found.own, found.shared]) list.sort((a, b) => a.t - b.t);
  return new Map(services.map(({ name, found }) => [name, found]));
}

interface Requests {
  /** In order of their end. */
  answered: readonly ClientRequest[];
  longestMs: number;
}

function weighEvidence({ t, unc }: StatementError, { answered, longestMs }: Requests): number {
  const first = lowerBound(answered, (request) => request.t >= t - unc - STAMP_DELAY_MS);
  const end = lowerBound(answered, (request) => request.t > t + unc + longestMs);
  const underWay = answered.slice(first, end).filter(({ startMs }) => startMs <= t + unc);
  if (underWay.some((request) => hasFailed(request) && request.t < t + REPORTED_WITHIN_MS)) return EVIDENCE.failed;
  if (underWay.some(({ isStored }) => isStored !== true)) return EVIDENCE.underWay;
  return underWay.length > 0 ? EVIDENCE.stored : EVIDENCE.none;
}

/** Whether the service reported an error, or its row is missing. */
function hasFailed({ outcome, code, isStored }: ClientRequest): boolean {
  return outcome === 'ok' ? isStored === false : code !== TIMEOUT && code !== THROTTLED;
}

function findUsualWeight(weights: readonly number[]): number {
  const strongestFirst = weights.toSorted((a, b) => b - a);
  return strongestFirst[Math.ceil(LEAST_SHARE * weights.length) - 1] ?? EVIDENCE.none;
}

/**
 * Whether these services quoted that message about as often as the nodes logged it, so that no error is left for
 * another. A service may fail at the same moments for a reason of its own.
 */
function areAllQuoted(
  errors: readonly StatementError[],
  message: string,
  time: Interval,
  services: readonly Requests[],
): boolean {
  const isDuring = (t: number, slackMs: number): boolean => t >= time.fromMs - slackMs && t <= time.toMs + slackMs;
  const logged = errors.filter((error) => error.message === message && isDuring(error.t, 0));
  const quotes = services.flatMap(({ answered }) =>
    answered.filter((request) => isDuring(request.t, REPORTED_WITHIN_MS) && request.message?.includes(message)),
  );
  return quotes.length >= QUOTED_SHARE * countRepeats(logged);
}
