import type { StatementError } from '../../../history/client.js';
import { fingerprintError } from '../../../history/log-error.js';
import { CLIENT_LOAD } from '../../../scenario/clients/drivers.js';
import { lowerBound } from '../../../core/sorted.js';
import type { Interval } from '../../../core/interval.js';
import { measureEarlierOutageMs } from './earlier-outage.js';
import { findOutages, groupOutages, type TimedRequest } from './find-outages.js';

export interface ClientRequest extends TimedRequest {
  /** Whether the service's `stored` query lists it. Absent if that is not known. */
  isStored?: boolean | undefined;
}

/** What was seen of one client. The run asks while it watches, and the judge asks again afterwards. */
export interface Watch {
  /** In any order. Those that end after `endMs` count as unanswered. */
  requests: readonly ClientRequest[];
  /** The errors that the database nodes logged for statements that may be this client's. */
  statementErrors: readonly StatementError[];
  faultMs: number;
  /** From this time on the cluster was healthy. */
  healthyMs: number;
  endMs: number;
  /** How many good requests in a row a service needs. Other clients need only a time without an error. */
  proofRequests?: number | undefined;
}

/** A time in which a client's requests failed or hung, from one acknowledged write to another. */
export interface ClientOutage extends Interval {
  /** It lasted until the client was stopped. */
  isOpen: boolean;
}

export interface RequestSummary {
  requests: number;
  /** They failed, or were never answered. */
  failed: number;
  /** The mean time that a success took; null if there was none. */
  meanMs: number | null;
}

export interface Recovery {
  outages: ClientOutage[];
  /** The longest time without a success that is not in `outages`, since it came before the fault. */
  earlierOutageMs: number;
  /** The usual time between two of its requests. */
  intervalMs: number;
  /** Why the client has not recovered; null if it has. */
  flaw: 'down' | 'errors' | 'slow' | 'refused' | null;
  /** Nothing has counted against the client since this time. */
  goodSinceMs: number;
  /** How long a proof takes if nothing interrupts it. */
  proofMs: number;
  before: RequestSummary;
  /** The last requests that began on the healthy cluster, as many as the proof needs. */
  after: RequestSummary;
  /** The repeats of the error with which the database refused statements during those requests. */
  refusals: StatementError[];
  /** The refusals at any time that met a request which was answered with success. They count in `outages`. */
  hiddenRefusals: StatementError[];
}

/** Successful writes in a row that show that a client works, and at which pace. */
export const FIRST_SUCCESSES = 3;
export const PROOF_REQUESTS = 100;
/** An outage is over once requests have succeeded for this long. A pool with some bad connections is still down. */
export const STEADY_MS = 2000;
const LONGEST_STEADY_MS = 20_000;
/** No success for this many of the client's usual intervals is an outage, even without an error. */
const SILENT_INTERVALS = 5;
/** A service that fails one request in 16 gets 100 in a row by luck in 3 % of runs, so it has to get twice as many. */
const RELAPSES_FOR_DOUBLE_PROOF = 3;
/** A request that has waited for a shorter time at the end was only cut off. */
const CUT_OFF_MS = 2000;
/** A service is slow if its mean is this many times the earlier one, and at least SLOWER_BY_MS above it. */
const SLOWER_FACTOR = 5;
const SLOWER_BY_MS = 200;
/** An error is compared with the client's usual rate among this many requests on each side. */
const NEIGHBOURS = 10;
/** The line of a log may arrive this much later than it was written. */
const LOG_DELAY_MS = 1000;
/** An application may handle a new error, such as a unique violation. This many during the proof are a refusal. */
const REPEATED_ERRORS = 10;
/** An error that met no request is put down to one that began at most this long before it. */
const REFUSED_WITHIN_MS = 1000;
/** The code of a request that a service's rate limit has rejected. */
export const THROTTLED = 'HTTP_429';
export const READ_ONLY_ERROR: RegExp = /read-only transaction|during recovery/;

/** Finds a client's outages, and whether its last requests prove that it has recovered. */
export function assessRecovery(watch: Watch): Recovery {
  const { faultMs, healthyMs, endMs, proofRequests } = watch;
  const earlier = watch.requests.filter(({ t }) => t <= faultMs);
  const before = summarize(earlier);
  const intervalMs = measureIntervalMs(earlier);
  const requests = listByStart(watch, Math.max(CUT_OFF_MS, 2 * measureSlowestMs(earlier)));
  const usualErrors = findUsualErrors(requests, earlier);
  const counted = requests.filter((request) => !usualErrors.has(request));
  const hidden = findHiddenRefusals(counted, listRefusals(watch, -Infinity));
  const tellTruth = (one: ClientRequest): TimedRequest => (hidden.has(one) ? { ...one, outcome: 'rejected' } : one);
  const outages = findClientOutages(counted.map(tellTruth), SILENT_INTERVALS * intervalMs, watch);

  const watched = counted.filter(({ startMs }) => startMs >= healthyMs);
  const relapses = watched.filter((one, index) => !isSuccess(one) && isSuccess(watched[index + 1] ?? one)).length;
  const steadyMs = proofRequests ? STEADY_MS : Math.min(STEADY_MS * (relapses + 1), LONGEST_STEADY_MS);
  const needed = (proofRequests ?? 1) * (proofRequests && relapses >= RELAPSES_FOR_DOUBLE_PROOF ? 2 : 1);
  const proofMs = Math.max(steadyMs, needed * intervalMs);
  const series = requests.filter(({ startMs }) => startMs >= healthyMs).slice(-Math.ceil(proofMs / intervalMs));
  const after = summarize(omitSlowlyAnswered(series, endMs));
  const refusals = findNewRefusals(watch, series[0]?.startMs ?? healthyMs);
  const lastFailureMs = watched.findLast((one) => !isSuccess(one))?.startMs ?? -Infinity;
  const goodSinceMs = Math.max(healthyMs, lastFailureMs, refusals.at(-1)?.t ?? -Infinity);
  const goodRequests = series.filter(({ startMs }) => startMs > lastFailureMs).length;

  let flaw: Recovery['flaw'] = null;
  if (refusals.length > 0) flaw = 'refused';
  else if (proofRequests && isSlower(after, before) && after.failed === 0) flaw = 'slow';
  else if (after.failed === after.requests) flaw = 'down';
  else if (outages.at(-1)?.isOpen || goodRequests < needed || endMs - goodSinceMs < steadyMs) flaw = 'errors';
  else if (after.failed > countAllowedErrors(before, after.requests)) flaw = 'errors';
  else if (proofRequests && isSlower(after, before)) flaw = 'slow';
  const hiddenRefusals = [...hidden.values()].flat().sort((a, b) => a.t - b.t);
  const earlierOutageMs = measureEarlierOutageMs(requests.map(tellTruth), faultMs);
  return { outages, earlierOutageMs, intervalMs, flaw, goodSinceMs, proofMs, before, after, refusals, hiddenRefusals };
}

/** The outages of a client that reach into the time from `faultMs` to `endMs`. Each failed request counts. */
function findClientOutages(
  requests: readonly TimedRequest[],
  silentMs: number,
  { faultMs, endMs }: Pick<Watch, 'faultMs' | 'endMs'>,
): ClientOutage[] {
  const gaps = findOutages(requests, { failingMs: 0, silentMs }, endMs);
  const groups = groupOutages(gaps, (group, next) => next.fromMs - (group.at(-1)?.toMs ?? 0) < STEADY_MS);
  // One success just before the fault does not end an outage that began earlier.
  const reaching = groups.filter((group) => group.some(({ toMs }) => toMs > faultMs));
  return reaching.map((group) => {
    const [fromMs, toMs] = [group[0]?.fromMs ?? 0, group.at(-1)?.toMs ?? 0];
    const isOpen = endMs - toMs < STEADY_MS;
    return { fromMs, toMs: isOpen ? endMs : toMs, isOpen };
  });
}

function isSuccess({ outcome }: TimedRequest): boolean {
  return outcome === 'ok';
}

/** The requests as they stood at the end, without those that had been under way for less than `cutOffMs`. */
function listByStart({ requests, endMs }: Watch, cutOffMs: number): ClientRequest[] {
  const known = requests.flatMap((request): ClientRequest | [] => {
    const { startMs, t, outcome } = request;
    if (t <= endMs && outcome !== 'unanswered') return request;
    return endMs - startMs < cutOffMs ? [] : { startMs, t: endMs, outcome: 'unanswered' };
  });
  return known.sort((a, b) => a.startMs - b.startMs);
}

/** A request that is still under way at a slow service has not failed, unless it has waited longer than the others. */
function omitSlowlyAnswered(requests: readonly TimedRequest[], endMs: number): TimedRequest[] {
  const slowestMs = measureSlowestMs(requests);
  return requests.filter(({ outcome, startMs }) => outcome !== 'unanswered' || endMs - startMs > 2 * slowestMs);
}

function summarize(requests: readonly TimedRequest[]): RequestSummary {
  const successes = requests.filter(isSuccess);
  const totalMs = successes.reduce((sum, { startMs, t }) => sum + t - startMs, 0);
  const meanMs = successes.length === 0 ? null : totalMs / successes.length;
  return { requests: requests.length, failed: requests.length - successes.length, meanMs };
}

function measureSlowestMs(requests: readonly TimedRequest[]): number {
  return requests.filter(isSuccess).reduce((most, { startMs, t }) => Math.max(most, t - startMs), 0);
}

/** The median time between the starts of two requests. A user's client has its own pace. */
function measureIntervalMs(requests: readonly TimedRequest[]): number {
  const starts = requests.map(({ startMs }) => startMs).sort((a, b) => a - b);
  const gaps = starts.slice(1).map((startMs, index) => startMs - (starts[index] ?? 0));
  return Math.max(CLIENT_LOAD.intervalMs, gaps.sort((a, b) => a - b)[Math.floor(gaps.length / 2)] ?? 0);
}

function isSlower(after: RequestSummary, before: RequestSummary): boolean {
  if (after.meanMs === null || before.meanMs === null) return false;
  return after.meanMs > Math.max(SLOWER_FACTOR * before.meanMs, before.meanMs + SLOWER_BY_MS);
}

/** How many of `requests` may fail at the rate from before the fault, with a margin for chance in both counts. */
function countAllowedErrors({ requests: sample, failed }: RequestSummary, requests: number): number {
  if (failed === 0) return 0;
  const expected = ((failed + Math.sqrt(failed)) / sample) * requests;
  return Math.ceil(expected + 2 * Math.sqrt(expected));
}

/** The failures of a kind that the client also had before the fault, where they are no more frequent than then. */
function findUsualErrors(requests: readonly TimedRequest[], earlier: readonly TimedRequest[]): Set<TimedRequest> {
  const identify = ({ code, message = '' }: TimedRequest): string => `${code} ${fingerprintError(message)}`;
  const kinds = new Set(earlier.filter((one) => !isSuccess(one)).map(identify));
  const isKnown = (one: TimedRequest): boolean => kinds.size > 0 && !isSuccess(one) && kinds.has(identify(one));
  const allowed = countAllowedErrors(summarize(earlier), 2 * NEIGHBOURS + 1);
  const countNear = (index: number): number =>
    requests.slice(Math.max(0, index - NEIGHBOURS), index + NEIGHBOURS + 1).filter(isKnown).length;
  return new Set(requests.filter((one, index) => isKnown(one) && countNear(index) <= allowed));
}

/** The errors since `sinceMs` that show refused writes: those of a read-only node, and any new one that came often. */
function listRefusals(watch: Watch, sinceMs: number): StatementError[] {
  const recent = watch.statementErrors.filter(({ t }) => t >= sinceMs && t < watch.endMs - LOG_DELAY_MS);
  const others = omitUsualErrors(recent, watch).filter((error) => !isReadOnly(error));
  const repeated = [...Map.groupBy(others, identifyError).values()].filter(
    (same) => countRepeats(same) >= REPEATED_ERRORS,
  );
  return [...recent.filter(isReadOnly), ...repeated.flat()];
}

/** The repeats of one such error that no node had logged before the fault. */
function findNewRefusals(watch: Watch, sinceMs: number): StatementError[] {
  const refusals = omitUsualErrors(listRefusals(watch, sinceMs), watch);
  if (refusals.some(isReadOnly)) return refusals.filter(isReadOnly);
  return [...Map.groupBy(refusals, identifyError).values()][0] ?? [];
}

function omitUsualErrors(errors: readonly StatementError[], { statementErrors, faultMs }: Watch): StatementError[] {
  const usual = new Set(statementErrors.filter(({ t }) => t <= faultMs).map(identifyError));
  return errors.filter((error) => !usual.has(identifyError(error)));
}

function isReadOnly({ message }: StatementError): boolean {
  return READ_ONLY_ERROR.test(message);
}

/** The requests that were answered with success although a statement was refused, each with its refusals. */
function findHiddenRefusals(
  byStart: readonly ClientRequest[],
  refusals: readonly StatementError[],
): Map<ClientRequest, StatementError[]> {
  const hidden = new Map<ClientRequest, StatementError[]>();
  for (const refusal of refusals) {
    const { t, unc } = refusal;
    const begun = byStart.slice(
      0,
      lowerBound(byStart, ({ startMs }) => startMs > t + unc),
    );
    const underWay = begun.filter((one) => one.t >= t - unc && one.outcome !== 'unanswered');
    const latest = begun.slice(-1).filter(({ startMs }) => t - startMs < REFUSED_WITHIN_MS);
    // A stored row shows that the service tried again, and succeeded.
    const suspects = (underWay.length > 0 ? underWay : latest).filter(({ isStored }) => isStored !== true);
    const [first] = suspects;
    if (first && suspects.every(isSuccess)) hidden.set(first, [...(hidden.get(first) ?? []), refusal]);
  }
  return hidden;
}

/** Returns what the repeats of an error share. */
export function identifyError({ message, statement }: StatementError): string {
  return fingerprintError(`${message} ${statement}`);
}

export function countRepeats(errors: readonly { count: number }[]): number {
  return errors.reduce((sum, { count }) => sum + count, 0);
}
