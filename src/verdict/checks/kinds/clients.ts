import type { Analysis } from '../../measure/analysis.js';
import { isCutShort } from '../../measure/outage/downtime.js';
import { listClientLimits, type Miss } from '../client-limits.js';
import { describeClient, type ClientOutcome } from '../../measure/routes/clients.js';
import type { Check } from '../result.js';
import { defineCheck, fail, inconclusive, leaderUnread, pass, type Finding } from '../check.js';
import { delayOfAbsence, type Delay } from '../../measure/harness/delay.js';
import { shareTimers } from '../../measure/outage/route-records.js';
import { excuseClients, isShownToFail } from '../limits/demonstrations.js';
import type { Interval } from '../../../core/interval.js';

const EXPECTED = 'each client as expected';

type Failure = Miss & { client: ClientOutcome };

/** Whether each client kept running, recovered, and stayed within `expect.clients`. */
export const clients = defineCheck({
  name: 'clients',
  label: 'clients',
  failureSummary: 'a driver failed',
  limits: {
    clients: {
      origin: 'demonstration',
      elsewhere: (expect) => expect.clients !== undefined && excuseClients(expect),
      demand: ({ expect }) => Object.values(expect.clients ?? {}).some(isShownToFail) && excuseClients(expect),
    },
  },
  rank: 210,
  tags: ['limit', 'objective', 'of-end', 'told-apart'],
  machineCanExplain: (analysis) => {
    const failures = listFailures(analysis);
    if (failures.length === 0) return analysis.clients.every(({ doubt }) => !doubt);
    return !failures.some(({ isProof, client }) => isProof || client.cause?.bug);
  },
  abortCanExplain: (analysis, { harms = [] }) => isCutShort(analysis) && harms.every((harm) => harm === 'hang'),
  judge: (analysis) => {
    if (analysis.clients.length === 0) return null;
    const limits = analysis.clients.flatMap((client) => listShownLimits(client, analysis));
    return { ...judgeClients(analysis), ...(limits.length > 0 && { limits }) };
  },
});

function judgeClients(analysis: Analysis): Finding {
  const all = analysis.clients;
  const failures = listFailures(analysis);
  const measured = `${all.length - failures.length} of ${all.length}`;
  if (failures.length > 0) {
    const evidence = failures.flatMap(({ client }) => client.evidence);
    const reason = failures.map(describeFailure).join('; ');
    const harms = [...new Set(failures.flatMap(({ harm }) => harm ?? []))];
    const excessMs = Math.max(...failures.map((one) => one.excessMs ?? 0));
    // Load has to explain every miss, so the one that it explains least decides.
    const [worst] = failures.toSorted((a, b) => (b.excessMs || Infinity) - (a.excessMs || Infinity) || 0);
    const ofLoad = {
      isCertain: failures.some(({ isCertain }) => isCertain),
      ...(worst && { delay: findDelay(worst, analysis) }),
    };
    return { ...fail(EXPECTED, measured, reason, evidence), harms, ...ofLoad, ...(excessMs > 0 && { excessMs }) };
  }
  for (const { name, service, doubt } of all)
    if (doubt)
      return inconclusive(
        EXPECTED,
        '–',
        `the ${service ? 'service' : 'client'} ${name} ${doubt.text}. ${doubt.remedy}`,
      );
  const unknown = all.find(({ state }) => state === 'unknown');
  if (unknown) return inconclusive(EXPECTED, '–', `the client ${unknown.name} ${describeClient(unknown)}`);
  for (const client of all) {
    const unclear = listClientLimits(client, analysis).find(({ miss }) => miss)?.miss;
    if (unclear) return inconclusive(EXPECTED, '–', describeFailure({ ...unclear, client }));
  }
  const unread = all.find(({ service }) => service?.unread !== undefined);
  if (unread)
    return inconclusive(EXPECTED, '–', `the stored ids of ${unread.name} are unknown: ${unread.service?.unread}`);
  return analysis.ledger.truth ? pass(EXPECTED, measured) : inconclusive(EXPECTED, '–', leaderUnread(analysis));
}

/** The gravest miss of each client that has one, with the most by which the client has missed any limit of time. */
function listFailures(analysis: Analysis): Failure[] {
  return analysis.clients.flatMap((client) => {
    const misses = listClientLimits(client, analysis).flatMap(({ miss }) => (miss && !miss.isUnclear ? miss : []));
    const [gravest] = misses;
    if (!gravest) return [];
    const excessMs = gravest.excessMs === undefined ? 0 : Math.max(...misses.map((one) => one.excessMs ?? 0));
    return { ...gravest, excessMs, client };
  });
}

/** Every missed limit, and the main limits of a service. A run may have many drivers. */
function listShownLimits(client: ClientOutcome, analysis: Analysis): NonNullable<Check['limits']> {
  return listClientLimits(client, analysis)
    .filter(({ name, miss }) => miss ?? (client.service && ['recovery', 'outage', 'lost'].includes(name)))
    .map(({ name, expected, measured, miss }) => ({
      name: `${client.name} ${name}`,
      client: client.name,
      verdict: miss ? (miss.isUnclear ? 'inconclusive' : 'fail') : 'pass',
      expected,
      measured,
    }));
}

function describeFailure({ client: { name, cause, service }, text, isProof }: Failure): string {
  if (service) return `the service ${name} ${text}`;
  return `the client ${name} ${text}${cause && !isProof ? `: ${cause.text}` : ''}`;
}

function findDelay({ client, delay, excessMs }: Failure, analysis: Analysis): Delay {
  const unended = findUnendedTime(client, analysis);
  // A service that only answers slowly shares the machine's cores with everything else.
  if (unended)
    return { ...delayOfAbsence([unended]), workMs: client.service?.recovery?.flaw === 'slow' ? Infinity : 0 };
  if (!excessMs) return delayOfAbsence(client.outages);
  return delay ?? { during: client.outages, workMs: shareTimers(client.outages, analysis.routeOutages[0]).workMs };
}

/** The time up to the end in which a client had not recovered. */
function findUnendedTime({ name, state, outages, service }: ClientOutcome, { facts }: Analysis): Interval | null {
  const open = outages.find(({ isOpen }) => isOpen);
  const endMs = facts.clients.ends.find(({ client }) => client === name)?.t;
  if (state !== 'not-recovered' || !service?.recovery || endMs === undefined) return open ?? null;
  return { fromMs: Math.min(open?.fromMs ?? endMs, endMs - service.recovery.watchedMs), toMs: endMs };
}
