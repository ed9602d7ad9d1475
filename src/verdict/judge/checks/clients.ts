import { Comparison, exactly } from '../../../core/comparison.js';
import { formatDuration } from '../../../core/units.js';
import type { HarmKind } from '../../hazards/harms.js';
import type { Analysis } from '../analysis.js';
import { describeClient, type ClientOutcome } from '../routes/clients.js';
import { defineCheck, fail, formatList, inconclusive, leaderUnread, pass, plural } from './check.js';
import { expectedOf as expectedLoss } from './lost-writes.js';
import { isCutShort } from '../outage/downtime.js';
import { isDownUnderAnyLoad, quoteLastErrors, staysDown } from '../routes/services.js';
import type { Interval } from '../run-result.js';
import type { UnexplainedLoss } from '../writes/client-losses.js';

const EXPECTED = 'each client as expected';

interface Violation {
  client: ClientOutcome;
  /** The rest of a sentence that begins with the client's name. */
  text: string;
  /** A busy machine cannot explain it. */
  isProof: boolean;
  /** Absent where the client itself is broken. */
  harm?: HarmKind | undefined;
  /** By how much it missed a limit of time. */
  excessMs?: number;
}

/** Whether each client kept running, recovered, and stayed within `expect.clients`. */
export const clients = defineCheck({
  name: 'clients',
  rank: 210,
  tags: ['limit', 'objective'],
  failureSummary: 'a driver failed',
  machineCanExplain: (analysis) => !violationsOf(analysis).some(({ isProof, client }) => isProof || client.cause?.bug),
  during: (analysis) =>
    violationsOf(analysis).flatMap(({ client }) => [...client.outages, findUnendedTime(client, analysis)]),
  endless: (analysis) =>
    violationsOf(analysis).flatMap(({ client }) => findUnendedTime(client, analysis) ?? [])[0] ?? null,
  abortCanExplain: (analysis, { harms = [] }) => isCutShort(analysis) && harms.every((harm) => harm === 'hang'),
  judge: (analysis) => {
    const all = analysis.clients;
    if (all.length === 0) return null;
    const violations = violationsOf(analysis);
    const bad = [...new Set(violations.map(({ client }) => client))];
    const measured = `${all.length - bad.length} of ${all.length}`;
    const evidence = bad.flatMap((client) => client.evidence);
    const reason = violations.map(describeViolation).join('; ');
    const harms = [...new Set(violations.flatMap(({ harm }) => harm ?? []))];
    const excessMs = Math.max(...violations.map((one) => one.excessMs ?? 0));
    if (bad.length > 0)
      return { ...fail(EXPECTED, measured, reason, evidence), harms, ...(excessMs > 0 && { excessMs }) };
    const unknown = all.find(({ state }) => state === 'unknown');
    if (unknown) return inconclusive(EXPECTED, '–', `the client ${unknown.name} ${describeClient(unknown)}`);
    const refused = all.find((client) => mayBeOfOthers(client, analysis))?.service?.recovery?.refusal;
    if (refused) {
      const reason = `${refused.node} still refused writes with “${refused.message}”, and its log does not say whether they were the service's or another application's`;
      return inconclusive(EXPECTED, '–', reason, [refused.event]);
    }
    const unread = all.find(({ service }) => service?.unread !== undefined);
    if (unread)
      return inconclusive(EXPECTED, '–', `the stored ids of ${unread.name} are unknown: ${unread.service?.unread}`);
    return analysis.ledger.truth ? pass(EXPECTED, measured) : inconclusive(EXPECTED, '–', leaderUnread(analysis));
  },
});

/** The time up to the end in which a client had not recovered. */
function findUnendedTime({ name, state, outages, service }: ClientOutcome, { facts }: Analysis): Interval | null {
  const open = outages.find(({ isOpen }) => isOpen);
  const endMs = facts.clients.ends.find(({ client }) => client === name)?.t;
  if (state !== 'not-recovered' || !service?.recovery || endMs === undefined) return open ?? null;
  return { fromMs: Math.min(open?.fromMs ?? endMs, endMs - service.recovery.watchedMs), toMs: endMs };
}

function describeViolation({ client, text, isProof }: Violation): string {
  const { name, cause, service, state } = client;
  if (service)
    return `the service ${name} ${text}${state === 'recovered' && !client.unexplainedLoss?.afterwards ? '' : quoteLastErrors(client)}`;
  return `the client ${name} ${text}${cause && !isProof ? `: ${cause.text}` : ''}`;
}

function violationsOf(analysis: Analysis): Violation[] {
  return analysis.clients.flatMap((client) => violationOf(client, analysis) ?? []);
}

/** The gravest one. */
function violationOf(client: ClientOutcome, analysis: Analysis): Violation | null {
  const { state, lastLines = [], lost, acknowledged } = client;
  const found = (text: string, isProof: boolean, harm: HarmKind | undefined = isProof ? undefined : 'hang') => ({
    client,
    text,
    isProof,
    harm,
  });
  if (state === 'unknown') return null;
  if (state === 'broken' && client.service) {
    const loss = client.unexplainedLoss && `${describeUnexplainedLoss(client.unexplainedLoss, analysis)}; then it `;
    return found(`${loss ?? ''}${describeClient(client)}`, true);
  }
  if (state === 'broken') return found(`${describeClient(client)}; its last line: ${lastLines.at(-1) ?? 'none'}`, true);
  if (lost === acknowledged) return found(`reported ${acknowledged} writes, but the final leader has none`, true);
  const written = analysis.scenario.expect.clients;
  const expected = { ...written?.['all'], ...written?.[client.name] };
  const { refusal } = client.service?.recovery ?? {};
  // A refused write is a missing one if the service hides the error, and the node's words say why.
  if (refusal && expected.recovers !== false && expected.recovers !== 'any' && !mayBeOfOthers(client, analysis))
    return found(describeClient(client), true, 'hang');
  if (client.unexplainedLoss && expected.lost === undefined)
    return found(describeUnexplainedLoss(client.unexplainedLoss, analysis), true, 'loss');
  const loss = miss('lost', lost, expected.lost ?? usualLoss(analysis));
  if (loss) return found(loss, true, 'loss');
  const doubled = miss('doubled', client.doubled, expected.doubled ?? exactly(0));
  if (doubled) return found(doubled, true, 'failed-check');
  const mayHang = analysis.scenario.expect.drill?.hungSessions === 'any' && !staysDown(client);
  const { recovers = mayHang ? 'any' : true } = expected;
  if (recovers === true && state !== 'recovered' && !mayBeOfOthers(client, analysis))
    return found(describeClient(client), isDownUnderAnyLoad(client, analysis), 'hang');
  if (recovers === false && state === 'recovered') return found('recovered, which the scenario does not expect', false);
  // An outage without an end keeps no upper limit.
  const isLimited = [expected.outage, expected.excess].some((one) => one instanceof Comparison && !one.holds(Infinity));
  if (state !== 'recovered' && isLimited) return found(describeClient(client), false);
  const hangLimit = findHangLimit(expected.outage, analysis);
  const text =
    miss('outage', client.outageMs, expected.outage, formatDuration) ??
    miss('longestHang', client.longestHangMs, hangLimit, formatDuration) ??
    miss('excess', client.excessMs, expected.excess, formatDuration) ??
    miss('longestHang', client.longestHangMs, expected.longestHang, formatDuration) ??
    miss('errors', client.errors, expected.errors) ??
    miss('inDoubt', client.inDoubt, expected.inDoubt);
  const excessMs = Math.max(
    measureExcess(client.outageMs, expected.outage),
    measureExcess(client.longestHangMs, hangLimit),
    measureExcess(client.excessMs, expected.excess),
    measureExcess(client.longestHangMs, expected.longestHang),
  );
  return text ? { ...found(text, false), excessMs } : null;
}

/** A user's upper limit on the outage also holds for each single request, even if others were answered meanwhile. */
function findHangLimit(outage: Comparison | 'any' | undefined, { scenario }: Analysis): Comparison | undefined {
  const isUsers = scenario.userOptions?.rtoMs !== undefined || !(scenario.isBuiltIn ?? scenario.hasBuiltInLimit);
  return isUsers && outage instanceof Comparison && outage.operator.startsWith('<') ? outage : undefined;
}

/** On a user's own cluster, the statements that a node refuses may be those of another application. */
function mayBeOfOthers({ service, unexplainedLoss }: ClientOutcome, { scenario }: Analysis): boolean {
  const { refusal, after } = service?.recovery ?? {};
  return scenario.stack.project !== undefined && refusal !== undefined && after?.failed === 0 && !unexplainedLoss;
}

function describeUnexplainedLoss(
  { afterwards, duringOutage, earlier }: UnexplainedLoss,
  { leadership }: Analysis,
): string {
  const event = leadership.change ? 'the failover' : 'the fault';
  const parts = [
    afterwards > 0 && `${plural(afterwards, 'write')} after ${event}`,
    duringOutage > 0 && `${plural(duringOutage, 'write')} while no node took any`,
    earlier > 0 && `${plural(earlier, 'write')} while the database lost none`,
  ];
  const them = afterwards + duringOutage + earlier === 1 ? 'it' : 'them';
  return `acknowledged ${formatList(parts.filter((part) => part !== false))}, and never stored ${them}; replication cannot have lost ${them}`;
}

function measureExcess(ms: number, limit: Comparison | 'any' | undefined): number {
  return limit instanceof Comparison && !limit.holds(ms) ? ms - limit.value : 0;
}

/** Where the load may lose nothing, neither may a client. */
function usualLoss(analysis: Analysis): Comparison | 'any' {
  const ofLoad = expectedLoss(analysis);
  return ofLoad instanceof Comparison && ofLoad.holds(0) ? ofLoad : 'any';
}

function miss(
  key: string,
  measured: number | null,
  limit: Comparison | 'any' | undefined,
  format: (value: number) => string = String,
): string | null {
  if (measured === null || !(limit instanceof Comparison) || limit.holds(measured)) return null;
  return `has ${key}: ${format(measured)}, but ${limit.describeSource()} ${limit.toString()}`;
}
