import { NumberRanges } from '../../../core/number-ranges.js';
import { formatDuration, plural } from '../../../core/units.js';
import type { ClientEnd, ClientStart, ClientWrite } from '../../../history/client.js';
import type { Analysis } from '../analysis.js';
import { formatList } from '../../../core/words.js';
import { phaseStart } from '../events/facts.js';
import { groupByFailure } from '../outage/downtime.js';
import {
  assessRecovery,
  FIRST_SUCCESSES,
  type ClientOutage,
  type ClientRequest,
  type Recovery,
  type Watch,
} from '../outage/recovery.js';
import { durationOf, longest, totalOf, type Interval } from '../../../core/interval.js';
import { summarizeLosses, type UnexplainedLoss } from '../writes/client-losses.js';
import { causeOfLag, findApplicationCause, findUsualError, suspectOfLag, type ClientCause } from './client-cause.js';
import { doubtUse, type ServiceDoubt } from './service-doubts.js';
import {
  describeFlaw,
  describeUnnoticed,
  describeUnusualOutage,
  judgeService,
  type ServiceOutcome,
} from './services.js';

/** What one client went through, from the first fault on. */
export interface ClientOutcome extends Pick<ClientStart, 'route' | 'settings' | 'isFunction'> {
  name: string;
  /** The driver and its version, as the client named them. */
  driver: string | null;
  /** `unknown`: it had not written before the fault, the run was broken off, or its rate limit hides the rest. */
  state: 'recovered' | 'not-recovered' | 'broken' | 'unknown';
  outages: ClientOutage[];
  /** All of them together; a lower bound unless it has recovered. */
  outageMs: number;
  /** Those of the failure that cost it most, which is what an RTO limits. Absent in older runs. */
  downtime?: { ms: number; minMs: number };
  /** The usual time between two of its requests. Absent in older runs. */
  intervalMs?: number;
  /** For how long it had no success before the first fault. Absent if that was only a moment. */
  earlierOutageMs?: number;
  /** The parts of its outages in which the harness's own load could write. */
  excess: Interval[];
  excessMs: number;
  /** For a client that has not recovered, or was more than 10 s behind the cluster. */
  cause?: ClientCause;
  /** Why the run cannot tell whether a service or a function would pass. */
  doubt?: ServiceDoubt;
  /** A known bug that held it up for any time, or may have. */
  suspectedBug?: string;
  /** It was still down when a fault was healed that the cluster had got over. A lasting fault may cost it more. */
  outlastedFault: boolean;
  acknowledged: number;
  errors: number;
  /** The most frequent error. For a client that stays down, that of the time since the cluster was back. */
  usualError: string | null;
  longestHangMs: number;
  /** When that was. `isUnanswered`: the run ended first. Absent in older runs. */
  longestHang?: Interval & { isUnanswered?: true };
  /** Writes of which the client cannot know whether they were committed. */
  inDoubt: number;
  /** Null where the final leader could not be read, and for a service whose data is not checked. */
  lost: number | null;
  doubled: number | null;
  /** When its lost writes were acknowledged; an even sample if there are many. */
  lostAtMs?: number[];
  /** The longest span of its acknowledgements that one failure has lost. */
  lostSpanMs?: number;
  /** Those of its lost writes that replication cannot have lost. */
  unexplainedLoss?: UnexplainedLoss;
  /** How it broke, as the rest of a sentence. */
  problem?: string;
  lastLines?: string[];
  service?: ServiceOutcome;
  evidence: number[];
}

/** A younger request was only cut off by the end of the run. */
const HUNG_MS = 1000;
/** A client that is down for less than this beyond the cluster may simply be reconnecting. */
const RECONNECT_MS = 2000;
/** Longer than any recommended timeout. */
const STUCK_MS = 10_000;

/** What a client's times are measured from. */
type Evidence = Pick<Watch, 'requests' | 'statementErrors'>;

export function outcomeOf(
  start: ClientStart,
  writes: ClientWrite[],
  evidence: Evidence,
  analysis: Analysis,
): ClientOutcome {
  const { facts, outage } = analysis;
  const { client: name, route, settings } = start;
  const ends = facts.clients.ends.filter(({ client }) => client === name);
  const broken = ends.find(({ problem }) => problem !== undefined);
  const watch = buildWatch(start, evidence, ends[0], analysis);
  const recovery = assessRecovery(watch);
  const { outages } = recovery;
  const acks = writes.filter(({ outcome }) => outcome === 'ok');
  const excess = outages.flatMap((one) => without(one, outage.all));
  const sawFault = ends.length > 0 && !(start.isFunction && watch.endMs < watch.faultMs);
  const isKnown = sawFault && evidence.requests.some(({ outcome, t }) => outcome === 'ok' && t <= watch.faultMs);
  const state = broken ? 'broken' : !isKnown ? 'unknown' : recovery.flaw ? 'not-recovered' : 'recovered';
  const isBehind =
    state === 'recovered' ? totalOf(excess) > STUCK_MS : state === 'not-recovered' && totalOf(excess) > RECONNECT_MS;
  const connects = facts.clients.connects.filter(({ client }) => client === name);
  const lag = { route, excess, writes, connects };
  const alone = state === 'not-recovered' && isBehind ? findLastExcess({ outages, excess }) : [];
  const cause = isApplication(start)
    ? findApplicationCause(lag, { logged: watch.statementErrors, refusals: recovery.refusals, alone })
    : isBehind && causeOfLag(lag, analysis);
  const doubt = doubtUse(start, writes, analysis);
  const failures = failuresOf(evidence.requests, { fromMs: watch.faultMs, toMs: watch.endMs });
  const suspectedBug = suspectOfLag(lag, analysis);
  return {
    name,
    route,
    settings,
    ...(start.isFunction && { isFunction: true }),
    driver: ends[0]?.driver ?? null,
    state,
    outages,
    outageMs: totalOf(outages),
    downtime: measureDowntime(recovery, analysis),
    intervalMs: recovery.intervalMs,
    ...(recovery.earlierOutageMs > 0 && { earlierOutageMs: recovery.earlierOutageMs }),
    excess,
    excessMs: totalOf(excess),
    ...(cause && { cause }),
    ...(doubt && { doubt }),
    ...(suspectedBug && { suspectedBug }),
    outlastedFault: outages.some((one) => outlastsFault(one, writes, analysis)),
    acknowledged: acks.length,
    ...failures,
    usualError: findUsualError(writes, alone)?.text ?? failures.usualError,
    ...(isApplication(start) ? { lost: null, doubled: null } : countDriverLosses(start, acks, analysis)),
    ...(broken ? { problem: broken.problem ?? '', lastLines: broken.lastLines ?? [] } : {}),
    ...judgeService(start, writes, { recovery, watch }, analysis),
    evidence: [(broken ?? ends[0] ?? start).id, ...(cause ? cause.evidence : [])],
  };
}

/** Whether a client runs the user's own code: a service, or a function of a test. */
export function isApplication({ service, isFunction }: { service?: object; isFunction?: true }): boolean {
  return service !== undefined || isFunction === true;
}

/** The parts of a client's last outage in which the cluster took writes. */
function findLastExcess({ outages, excess }: Pick<ClientOutcome, 'outages' | 'excess'>): Interval[] {
  return excess.filter(({ fromMs }) => fromMs >= (outages.at(-1)?.fromMs ?? Infinity));
}

/** An outage is measured from one success to the next, so the true one may be shorter by an interval at each end. */
function measureDowntime({ outages, intervalMs }: Recovery, analysis: Analysis): { ms: number; minMs: number } {
  const [parts = []] = groupByFailure(outages, analysis).sort((a, b) => totalOf(b) - totalOf(a));
  const ms = totalOf(parts);
  return { ms, minMs: Math.max(0, ms - 2 * intervalMs * parts.length) };
}

export function findFaultMs({ facts }: Analysis): number {
  return facts.firstFaultMs ?? phaseStart(facts.phases, 'faults') ?? facts.load.fromMs;
}

/** A function starts in the middle of a test, so its first fault may not be the run's. */
function findOwnFaultMs(start: ClientStart, { requests }: Evidence, analysis: Analysis): number {
  if (!start.isFunction) return findFaultMs(analysis);
  const { faults, steps } = analysis.facts;
  const later = [...faults, ...steps.filter(({ effect }) => effect !== 'none')].filter(({ t }) => t > start.t);
  // Without any, its first requests show its pace.
  return later.length > 0 ? Math.min(...later.map(({ t }) => t)) : (requests[FIRST_SUCCESSES - 1]?.t ?? start.t);
}

function buildWatch(start: ClientStart, evidence: Evidence, end: ClientEnd | undefined, analysis: Analysis): Watch {
  const { facts, outage } = analysis;
  const { service } = start;
  const faultMs = findOwnFaultMs(start, evidence, analysis);
  const endMs = end?.t ?? facts.load.toMs;
  // A client that broke, or whose run was broken off, was never told that the cluster was healthy.
  const backMs = service ? Math.max(faultMs, outage.all.at(-1)?.toMs ?? 0) : Infinity;
  const healthyMs = end?.healthyMs ?? Math.min(backMs, endMs - RECONNECT_MS);
  const statementErrors = evidence.statementErrors.filter(({ t }) => t <= endMs);
  return { ...evidence, statementErrors, faultMs, healthyMs, endMs, proofRequests: service?.proofRequests };
}

function countDriverLosses(
  { writer }: ClientStart,
  acks: ClientWrite[],
  analysis: Analysis,
): Pick<ClientOutcome, 'lost' | 'doubled' | 'lostAtMs' | 'lostSpanMs' | 'unexplainedLoss'> {
  const { truth } = analysis.ledger;
  if (!truth) return { lost: null, doubled: null };
  const rows = new NumberRanges(truth.present?.[writer]);
  const lost = acks.filter(({ seq, localOnly }) => !localOnly && !rows.has(seq));
  const doubled = (truth.duplicated ?? []).filter((row) => row.writer === writer).length;
  return { ...summarizeLosses(acks, lost, analysis), doubled };
}

/** Whether a heal found the client still down, or hanging, although the cluster took writes. */
function outlastsFault({ fromMs, toMs }: Interval, writes: ClientWrite[], { heals, outage }: Analysis): boolean {
  return heals.some(({ atMs }) => {
    if (atMs <= fromMs || atMs > toMs) return false;
    const isClusterBack = outage.all.some((one) => one.toMs > fromMs && one.toMs <= atMs);
    const isStuck = writes.some(({ startMs, t }) => startMs <= atMs - STUCK_MS && t >= atMs);
    return (isClusterBack && isStuck) || totalOf(without({ fromMs, toMs: atMs }, outage.all)) >= RECONNECT_MS;
  });
}

type Failures = Pick<ClientOutcome, 'errors' | 'usualError' | 'longestHangMs' | 'longestHang' | 'inDoubt'>;

function failuresOf(all: readonly ClientRequest[], { fromMs, toMs }: Interval): Failures {
  const writes = all.filter(({ t, startMs }) => t >= fromMs && (t <= toMs || toMs - startMs >= HUNG_MS));
  const errors = writes.filter(({ outcome }) => outcome === 'rejected' || outcome === 'indeterminate');
  const hang = longest(
    writes.map(({ t, startMs, outcome }) => ({
      fromMs: startMs,
      toMs: Math.min(t, toMs),
      ...((outcome === 'unanswered' || t > toMs) && { isUnanswered: true as const }),
    })),
  );
  return {
    errors: errors.length,
    usualError: findUsualError(errors, [{ fromMs, toMs: Infinity }])?.text ?? null,
    longestHangMs: Math.max(0, hang ? durationOf(hang) : 0),
    ...(hang && { longestHang: hang }),
    inDoubt: writes.filter(({ outcome }) => outcome === 'indeterminate' || outcome === 'unanswered').length,
  };
}

/** The parts of an interval outside of `others`, which are in order of time. */
function without({ fromMs, toMs }: Interval, others: readonly Interval[]): Interval[] {
  const within = others.filter((other) => other.toMs > fromMs && other.fromMs < toMs);
  return [fromMs, ...within.map((other) => other.toMs)]
    .map((startMs, index) => ({ fromMs: startMs, toMs: within[index]?.fromMs ?? toMs }))
    .filter((part) => part.toMs > part.fromMs);
}

/** What became of a client, as the rest of a sentence that begins with its name. */
export function describeClient(client: ClientOutcome): string {
  const { state, outageMs, excessMs, outlastedFault, problem = '' } = client;
  if (state === 'broken') return problem;
  if (state === 'unknown' && client.earlierOutageMs !== undefined && !client.doubt)
    return `was down before the first fault already, for ${formatDuration(client.earlierOutageMs)}`;
  if (state === 'unknown') return client.doubt?.text ?? 'was not observed from before the fault to the end';
  const flaw = client.service?.recovery && describeFlaw(client.service.recovery);
  const aloneMs = isApplication(client) ? totalOf(findLastExcess(client)) : 0;
  const although =
    aloneMs > RECONNECT_MS ? `, although the cluster had taken writes for ${formatDuration(aloneMs)}` : '';
  if (state === 'not-recovered') return flaw ?? `had not recovered after ${formatDuration(outageMs)}${although}`;
  if (outageMs === 0) return 'was never down';
  const heal = outlastedFault ? ', and was still down when the fault was healed' : '';
  const own = client.service ? 'of it while the cluster was up' : 'longer than the cluster';
  return `was down for ${outlastedFault ? 'at least ' : ''}${formatDuration(outageMs)}, ${formatDuration(excessMs)} ${own}${heal}`;
}

/** The sentences of the headline about drivers, and about the writes that any client doubled. */
export function describeClients(clients: readonly ClientOutcome[]): string {
  const doubled = clients.reduce((sum, client) => sum + (client.doubled ?? 0), 0);
  const twice = doubled === 0 ? '' : ` Clients doubled ${plural(doubled, 'write')}.`;
  const drivers = clients.filter(({ service }) => !service);
  const [worst] = drivers;
  if (!worst || worst.state === 'unknown' || worst.doubt) return twice.trim();
  const kind = drivers.length === clients.length ? 'client' : 'driver';
  const subject = drivers.length === 1 ? `The ${kind} ${worst.name}` : `The worst ${kind}, ${worst.name},`;
  const isWell = worst.state === 'recovered' && worst.outageMs === 0;
  return (isWell ? `No ${kind} was down.` : `${subject} ${describeClient(worst)}.`) + twice;
}

/** How the worst service fared; empty if it has not recovered, since the cause tells of that. */
export function describeWorstService(clients: readonly ClientOutcome[]): string {
  const services = clients.filter(({ service, state }) => service && state !== 'unknown');
  const worst = services.find((one) => !isUnnoticed(one) && one.doubt?.kind !== 'unused');
  if (worst?.state !== 'recovered') return '';
  const subject = services.length === 1 ? `The service ${worst.name}` : `The worst service, ${worst.name},`;
  return `${subject} ${describeClient(worst)}.`;
}

/** What was unusual about the services, in sentences. */
export function listServiceNotes(clients: readonly ClientOutcome[]): string[] {
  const services = clients.filter(({ service, state }) => service && state !== 'unknown');
  return [
    ...services.flatMap(({ service }) => service?.missedFault ?? []),
    ...services.flatMap(describeUnusualOutage),
    ...services.flatMap(describeLateRows),
    ...describeUnnoticed(services.filter((one) => isUnnoticed(one) && !one.doubt && !one.service?.isCached)),
  ];
}

function isUnnoticed({ service, state }: ClientOutcome): boolean {
  return Boolean(service?.unnoticed) && state === 'recovered';
}

function describeLateRows({ name, service }: ClientOutcome): string[] {
  const lateMs = service?.storedLateMs;
  return lateMs === undefined
    ? []
    : [`The service ${name} stored writes up to ${formatDuration(lateMs)} after it had acknowledged them.`];
}

/** Limits the headline's sentence on lost writes to those that were looked for. */
export function describeUncheckedData(clients: readonly ClientOutcome[]): string {
  const names = clients.filter((one) => isApplication(one) && one.lost === null).map(({ name }) => name);
  return names.length === 0 ? '' : `The data of ${formatList(names)} was not checked.`;
}
