import type { ClientStart, ClientWrite, StatementError } from '../../history/client.js';
import type { Analysis } from '../measure/analysis.js';
import { THROTTLED, type ClientRequest } from '../measure/outage/recovery.js';
import { listClientLimits } from './client-limits.js';
import { doubtOwner, doubtRate } from '../measure/routes/service-doubts.js';
import type { ServiceOutcome } from '../measure/routes/services.js';
import { attributeErrors, type ServiceErrors } from '../measure/routes/statement-errors.js';
import { outcomeOf, findFaultMs, isApplication, type ClientOutcome } from '../measure/routes/clients.js';

const WORST_FIRST: readonly ClientOutcome['state'][] = ['broken', 'not-recovered', 'recovered', 'unknown'];

/** The clients of a run, the worst first. */
export function clientOutcomesOf(analysis: Analysis): ClientOutcome[] {
  const { starts, writes } = analysis.facts.clients;
  const byClient = Map.groupBy(writes, ({ client }) => client);
  const requests = new Map(
    starts.map(({ client }) => [client, markStored(client, byClient.get(client) ?? [], analysis)]),
  );
  const ofApplications = new Map(
    starts.filter(isApplication).map(({ client }) => [client, requests.get(client) ?? []]),
  );
  const context = { faultMs: findFaultMs(analysis), hasOtherPrograms: hasOtherPrograms(analysis) };
  const errors = attributeErrors(analysis.facts.clients.statementErrors, ofApplications, context);
  return starts
    .map((start) => weighOutcome(start, requests.get(start.client) ?? [], errors.get(start.client), analysis))
    .sort((a, b) => WORST_FIRST.indexOf(a.state) - WORST_FIRST.indexOf(b.state) || b.outageMs - a.outageMs);
}

/** A test may send statements of its own beside those of its function. */
function hasOtherPrograms({ scenario, facts }: Analysis): boolean {
  return scenario.stack.project !== undefined || facts.clients.starts.some(({ isFunction }) => isFunction);
}

function markStored(client: string, writes: ClientWrite[], { facts }: Analysis): (ClientWrite & ClientRequest)[] {
  const present = facts.clients.reads.find((read) => read.client === client)?.present;
  if (!present) return writes;
  const ids = new Set(present);
  return writes.map((write) => ({ ...write, isStored: ids.has(write.seq) }));
}

/** A client's outcome, with a doubt if another reading of its evidence would turn it. */
function weighOutcome(
  start: ClientStart,
  writes: ClientWrite[],
  errors: ServiceErrors | undefined,
  analysis: Analysis,
): ClientOutcome {
  const { own = [], shared = [] } = errors ?? {};
  const measure = (requests: readonly ClientRequest[], statementErrors: StatementError[]): ClientOutcome =>
    outcomeOf(start, writes, { requests, statementErrors }, analysis);
  const isBad = (client: ClientOutcome): boolean => listClientLimits(client, analysis).some(({ miss }) => miss);
  const seen = measure(writes, own);
  const { service } = seen;
  if (service?.throttled !== undefined) {
    const best = measure(admitThrottled(writes, service), own);
    const doubted: ClientOutcome = { ...seen, state: 'unknown', doubt: doubtRate(service.throttled) };
    const mayMatter = isBad(seen) || seen.state === 'not-recovered' || seen.state !== best.state;
    if (mayMatter) return isBad(best) ? best : doubted;
  }
  if (shared.length === 0 || seen.doubt || isBad(seen)) return seen;
  const worst = measure(
    writes,
    [...own, ...shared].sort((a, b) => a.t - b.t),
  );
  const doubt = doubtOwner(shared, hasOtherPrograms(analysis));
  return isBad(worst) ? { ...seen, doubt } : seen;
}

/** The requests as if the service had had no rate limit. A rejection is much quicker than a real answer. */
function admitThrottled(writes: readonly ClientWrite[], { recovery }: ServiceOutcome): ClientWrite[] {
  const usualMs = recovery?.before.meanMs ?? recovery?.after.meanMs ?? 0;
  return writes.map((one) => (one.code === THROTTLED ? { ...one, outcome: 'ok', t: one.startMs + usualMs } : one));
}
