import { formatDuration, plural } from '../../../core/units.js';
import type { ClientStart, ClientWrite, ServiceRecord } from '../../../history/client.js';
import { faultOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../analysis.js';
import { countRepeats, THROTTLED, type Recovery, type RequestSummary, type Watch } from '../outage/recovery.js';
import { summarizeLosses } from '../writes/client-losses.js';
import type { ClientOutcome } from './clients.js';
import { hasMissedOutage } from './service-doubts.js';

/** What only a client has that is an HTTP service. */
export interface ServiceOutcome extends ServiceRecord {
  /** It answered as usual while the cluster took no writes. */
  unnoticed: boolean;
  /** How many requests it rejected with HTTP 429. Absent if none. */
  throttled?: number | undefined;
  /** The statements that a node refused while the service answered with success. */
  hiddenRefusals?: { node: string; count: number; fromMs: number; toMs: number } | undefined;
  /** How it did on the healthy cluster. */
  recovery?: ServiceRecovery;
  /** Why a fault of the network did not reach its connections, as a sentence. */
  missedFault?: string | undefined;
  /** Of its last failed request. */
  lastError?: string | undefined;
  /** The last line of its output that names an error. After a crash, the line that ended it. */
  loggedError?: string | undefined;
  /** Why its stored ids are not known, although it has a query for them. */
  unread?: string;
  /** The first few, to look them up. */
  lostIds?: number[];
  doubledIds?: number[];
  /** Lost writes that it acknowledged while no node took any, so that replication cannot have lost them. */
  neverStored?: number;
  /** The longest that a row was still missing after its write had been acknowledged. Absent if none was late. */
  storedLateMs?: number | undefined;
}

export interface ServiceRecovery extends Pick<Recovery, 'flaw' | 'before' | 'after'> {
  /** How long it was watched after the cluster had recovered. */
  watchedMs: number;
  /** The error with which a node still answered its statements at the end. */
  refusal?: { node: string; message: string; statement: string; count: number; event: number };
}

const SHOWN_IDS = 5;
const LAST_MS = 10_000;

/** The fields of a service's outcome that differ from a driver's. Nothing for a driver. */
export function judgeService(
  start: ClientStart,
  writes: ClientWrite[],
  { recovery, watch }: { recovery: Recovery; watch: Watch },
  analysis: Analysis,
): Partial<ClientOutcome> {
  if (!start.service) return {};
  const { ends, reads } = analysis.facts.clients;
  const end = ends.findLast(({ client }) => client === start.client);
  const read = reads.find(({ client }) => client === start.client);
  const service: ServiceOutcome = {
    ...start.service,
    unnoticed: hasMissedOutage(writes, analysis.outage.all),
    throttled: writes.filter(({ code }) => code === THROTTLED).length || undefined,
    hiddenRefusals: summarizeHiddenRefusals(recovery),
    recovery: summarizeRecovery(recovery, watch),
    missedFault: describeMissedFault(start, analysis),
    lastError: writes.findLast(({ message }) => message !== undefined)?.message,
    loggedError: end?.loggedError,
  };
  const unchecked = { service, lost: null, doubled: null, lastLines: end?.lastLines ?? [] };
  if (!service.checksData) return unchecked;
  if (!read?.present) return { ...unchecked, service: { ...service, unread: read?.message ?? 'the run ended early' } };
  const present = new Set(read.present);
  const acks = writes.filter(({ outcome }) => outcome === 'ok');
  const lost = acks.filter(({ seq }) => !present.has(seq));
  const losses = summarizeLosses(acks, lost, analysis);
  const { duplicated = [] } = read;
  const data = {
    lostIds: lost.slice(0, SHOWN_IDS).map(({ seq }) => seq),
    doubledIds: duplicated.slice(0, SHOWN_IDS),
    neverStored: losses.unexplainedLoss?.duringOutage ?? 0,
    storedLateMs: read.lateMs,
  };
  return { ...unchecked, service: { ...service, ...data }, ...losses, doubled: duplicated.length };
}

function summarizeHiddenRefusals({ hiddenRefusals: all }: Recovery): ServiceOutcome['hiddenRefusals'] {
  const [first, last] = [all[0], all.at(-1)];
  return first && last && { node: last.node, count: countRepeats(all), fromMs: first.t, toMs: last.t };
}

function summarizeRecovery({ flaw, before, after, refusals }: Recovery, watch: Watch): ServiceRecovery {
  const summary = { flaw, before, after, watchedMs: Math.max(0, watch.endMs - watch.healthyMs) };
  const last = refusals.at(-1);
  if (!last) return summary;
  const { node, message, statement, id } = last;
  const count = countRepeats(refusals.filter((one) => one.node === node));
  return { ...summary, refusal: { node, message, statement, count, event: id } };
}

/** Faults of the network spare this machine, so that the harness can still observe the node. */
function describeMissedFault({ client, service }: ClientStart, { injections, facts }: Analysis): string | undefined {
  const { proxy, runsOn } = service ?? {};
  const fault = injections.find(({ step, node, effective }) => {
    if (!step || !effective || faultOf(step).breaks !== 'network' || !facts.patroniNodes.includes(node)) return false;
    return !('from' in step) || step.from === 'everyone';
  });
  if (!fault || runsOn === undefined) return undefined;
  const subject = `The ${fault.fault} of ${fault.node}`;
  if (proxy !== undefined)
    return `${subject} reached the service ${client} only through ${proxy}. To cut the service's own connections, run it as an \`image\` with \`route: libpq\`.`;
  if (runsOn === 'container') return undefined;
  return `${subject} did not reach the service ${client}, because a network fault spares programs on this machine. To cut its connections, run it as an \`image\`.`;
}

/** Whether it is a service that had not recovered well after the cluster's return. */
export function staysDown({ service, state, excessMs }: ClientOutcome): boolean {
  if (!service || state !== 'not-recovered') return false;
  const { flaw = 'down', watchedMs = 0 } = service.recovery ?? {};
  return (flaw === 'down' ? excessMs : watchedMs) >= LAST_MS;
}

/** Why a service that answers has not recovered, as the rest of a sentence; undefined if it is simply down. */
export function describeFlaw({ flaw, before, after, watchedMs, refusal }: ServiceRecovery): string | undefined {
  const when = `had not recovered ${formatDuration(watchedMs)} after the cluster`;
  if (refusal) return `${when}: ${refusal.node} still refused its writes with “${refusal.message}”`;
  if (flaw === 'slow')
    return `${when}: its requests took ${formatMean(after)}, against ${formatMean(before)} before the fault`;
  if (flaw === null || after.failed === 0 || after.failed === after.requests) return undefined;
  return `${when}: ${after.failed} of its last ${after.requests} requests failed or got no answer, against ${before.failed} of ${before.requests} before the fault`;
}

/** How long a service was watched, with its errors and latency before and after. */
export function describeWatch({ before, after, watchedMs }: ServiceRecovery): string {
  const describe = (summary: RequestSummary): string => {
    const latency = summary.meanMs === null ? '' : `, and a success took ${formatMean(summary)} on average`;
    return `${summary.failed} of ${plural(summary.requests, 'request')} failed${latency}`;
  };
  return `was watched for ${formatDuration(watchedMs)} after the cluster had recovered. Before the fault, ${describe(before)}. At the end, ${describe(after)}.`;
}

function formatMean({ meanMs }: RequestSummary): string {
  return formatDuration(meanMs ?? 0);
}

/** A service's last errors, as the end of a sentence about its failure. */
export function quoteLastErrors({ service, state }: ClientOutcome): string {
  // The node's own words say more.
  if (state !== 'broken' && service?.recovery?.refusal) return '';
  if (state !== 'broken' && service?.recovery?.flaw === 'slow') return '';
  const logged = service?.loggedError;
  const quotes = [
    state === 'not-recovered' && service?.lastError && `; its last error: “${service.lastError}”`,
    logged && `; its log: “${logged}”`,
  ];
  return quotes.filter(Boolean).join('');
}

/** A sentence for each service that answered as usual through an outage. */
export function describeUnnoticed(clients: readonly ClientOutcome[]): string[] {
  const sentences = clients.flatMap(({ name, service }) => {
    const doubt = service?.checksData ? '' : ': its URL may not use this database';
    return service?.unnoticed ? `The service ${name} never noticed the outage${doubt}.` : [];
  });
  return [...new Set(sentences)];
}

/** Sentences on the parts of a service's outage that its own answers do not show, or that our requests caused. */
export function describeUnusualOutage({ name, service }: ClientOutcome): string[] {
  const { hiddenRefusals: refused, throttled } = service ?? {};
  const sentences: string[] = [];
  if (refused) {
    const length = refused.toMs > refused.fromMs ? ` over ${formatDuration(refused.toMs - refused.fromMs)}` : '';
    const what = `${plural(refused.count, 'write')} of the service ${name}${length}`;
    sentences.push(
      `The node ${refused.node} refused ${what}. The service answered with success, but that time counts as outage.`,
    );
  }
  if (throttled !== undefined)
    sentences.push(
      `The service ${name} rejected ${plural(throttled, 'request')} with HTTP 429, which can lengthen its outage: lower its key \`rate\`.`,
    );
  return sentences;
}
