import { Comparison, exactly } from '../../core/comparison.js';
import { formatDuration, plural } from '../../core/units.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { HarmKind } from '../hazards/harms.js';
import type { Analysis } from '../measure/analysis.js';
import { formatList } from '../../core/words.js';
import { expectedOf as findExpectedLoss } from '../measure/writes/expected-loss.js';
import type { UnexplainedLoss } from '../measure/writes/client-losses.js';
import { formatLossSpan } from '../measure/writes/loss-span.js';
import { describeClient, type ClientOutcome } from '../measure/routes/clients.js';
import { quoteLastErrors, staysDown } from '../measure/routes/services.js';
import type { Delay } from '../measure/harness/delay.js';
import { compareOutage, pickGravest } from './compare.js';
import { applyJudgedEnd } from '../measure/outage/endless.js';
import type { OutageRecord } from '../measure/outage/record.js';
import { listClientRecords, recordLongestHang } from '../measure/routes/client-records.js';

/** One thing that is expected of a client, beside what was measured. */
export interface ClientLimit {
  name: string;
  expected: string;
  measured: string;
  /** Absent if the client has kept the limit. */
  miss?: Miss | undefined;
}

export interface Miss {
  /** The rest of a sentence that begins with the client's name. */
  text: string;
  /** A busy machine cannot explain it. */
  isProof: boolean;
  /** Where a busy machine can have made it worse. */
  delay?: Delay | undefined;
  /** Timers make it certain on any machine. */
  isCertain?: boolean | undefined;
  /** Absent where the client itself is broken. */
  harm?: HarmKind | undefined;
  /** The run shows neither that it kept the limit, nor that it missed it. */
  isUnclear?: boolean;
  /** By how much it missed a limit of time. */
  excessMs?: number | undefined;
}

type Expected = NonNullable<Scenario['expect']['clients']>[string];

/** The limits that apply to a client. The first one that it has missed is the gravest. */
export function listClientLimits(client: ClientOutcome, analysis: Analysis): ClientLimit[] {
  const { state, lost, acknowledged } = client;
  if (state === 'unknown') return [];
  const written = analysis.scenario.expect.clients;
  const expected: Expected = { ...written?.['all'], ...written?.[client.name] };
  const [recovery, loss] = [judgeRecovery(client, expected, analysis), judgeLoss(client, expected, analysis)];
  const doubled = judgeCount('doubled', client.doubled, expected.doubled ?? exactly(0), 'failed-check');
  // A crash or a node's refusal explains missing writes, so it comes first.
  const explainsLoss = state === 'broken' || (client.service?.recovery?.refusal && lost !== acknowledged);
  const usersLimit = findUsersLimit(expected.outage, analysis);
  const limits = [
    ...(explainsLoss ? [recovery, loss, doubled] : [loss, doubled, recovery]),
    judgeOutage('outage', client, expected.outage, analysis),
    judgeHang(client, usersLimit, analysis),
    judgeEarlierOutage(client, usersLimit),
    judgeOutage('excess', client, expected.excess, analysis),
    judgeTime('longestHang', client.longestHangMs, expected.longestHang),
    judgeCount('errors', client.errors, expected.errors, 'hang'),
    judgeCount('inDoubt', client.inDoubt, expected.inDoubt, 'hang'),
  ];
  return limits.filter((limit) => limit !== null);
}

function judgeRecovery(client: ClientOutcome, expected: Expected, analysis: Analysis): ClientLimit | null {
  const { state, service, lastLines = [], unexplainedLoss } = client;
  const name = 'recovery';
  if (state === 'broken') {
    const loss = service && unexplainedLoss ? `${describeUnexplainedLoss(unexplainedLoss, analysis)}; then it ` : '';
    const quote = service ? quoteLastErrors(client) : `; its last line: ${lastLines.at(-1) ?? 'none'}`;
    const miss = { text: `${loss}${describeClient(client)}${quote}`, isProof: true };
    return { name, expected: 'keeps running', measured: describeClient(client), miss };
  }
  const mayHang = analysis.scenario.expect.hungSessions === 'any' && !staysDown(client);
  const { recovers = mayHang && !service?.recovery?.refusal ? 'any' : true } = expected;
  if (recovers === 'any') return null;
  const hasRecovered = state === 'recovered';
  const limit = {
    name,
    expected: recovers ? 'recovers' : 'stays down',
    measured: hasRecovered ? 'recovered' : 'not recovered',
  };
  if (recovers === hasRecovered) return limit;
  const miss: Miss = recovers
    ? describeStayingDown(client, staysDown(client) && service?.recovery?.refusal !== undefined)
    : { text: 'recovered, which the scenario does not expect', isProof: false, harm: 'hang' };
  return { ...limit, miss };
}

function describeStayingDown(client: ClientOutcome, isProof: boolean): Miss {
  return { text: describeClient(client) + quoteLastErrors(client), isProof, harm: 'hang' };
}

function judgeLoss(client: ClientOutcome, expected: Expected, analysis: Analysis): ClientLimit | null {
  const { lost, acknowledged, unexplainedLoss } = client;
  const failure = (text: string, harm?: HarmKind): ClientLimit => ({
    name: 'lost',
    expected: 'only what replication loses',
    measured: String(lost),
    miss: { text, isProof: true, harm },
  });
  if (lost === acknowledged) return failure(`reported ${acknowledged} writes, but the final leader has none`);
  const ofLoad = findExpectedLoss(analysis);
  // Where the load may lose nothing, neither may a client.
  const usual = ofLoad instanceof Comparison && ofLoad.holds(0) ? ofLoad : 'any';
  const limit = expected.lost ?? usual;
  const byCount =
    limit === 'any' || limit.isCount ? judgeCount('lost', lost, limit, 'loss') : judgeLossSpan(client, limit);
  // A count in the scenario replaces the rule of replication. The span of --rpo does not.
  const isAllowed = expected.lost === 'any' || (expected.lost && expected.lost.option === undefined);
  if (!unexplainedLoss || isAllowed) return byCount;
  const quote = unexplainedLoss.afterwards > 0 ? quoteLastErrors(client) : '';
  const unexplained = failure(describeUnexplainedLoss(unexplainedLoss, analysis) + quote, 'loss');
  return byCount?.miss ? { ...unexplained, expected: byCount.expected } : unexplained;
}

function judgeLossSpan({ lost, lostSpanMs = 0 }: ClientOutcome, rpo: Comparison): ClientLimit | null {
  if (lost === null) return null;
  const limit = { name: 'lost', expected: rpo.toString(), measured: formatLossSpan(lost, lostSpanMs) };
  if (rpo.holds(lostSpanMs)) return limit;
  return { ...limit, miss: { text: describeMiss('lost', limit.measured, rpo), isProof: true, harm: 'loss' } };
}

function describeUnexplainedLoss(loss: UnexplainedLoss, { leadership }: Analysis): string {
  const { afterwards, duringOutage, earlier, besideSecondPrimary = 0 } = loss;
  const parts = [
    afterwards > 0 && `${plural(afterwards, 'write')} after the ${leadership.change ? 'failover' : 'fault'}`,
    duringOutage > 0 && `${plural(duringOutage, 'write')} while no node took any`,
    earlier > 0 && `${plural(earlier, 'write')} while the database lost none`,
  ];
  const them = afterwards + duringOutage + earlier === 1 ? 'it' : 'them';
  const when = formatList(parts.filter((part) => part !== false));
  const own = `acknowledged ${when} and never stored ${them}, which replication does not explain`;
  if (besideSecondPrimary === 0) return own;
  const erased = `lost ${plural(besideSecondPrimary, 'write')} that it acknowledged while a second primary took writes`;
  return parts.some(Boolean) ? `${own}; it also ${erased}` : erased;
}

/** An outage without an end keeps no upper limit. */
function judgeOutage(
  name: 'outage' | 'excess',
  client: ClientOutcome,
  limit: Comparison | 'any' | undefined,
  analysis: Analysis,
): ClientLimit | null {
  const isRto = limit instanceof Comparison && limit.option !== undefined;
  const judged = isRto
    ? judgeDowntime(client, limit, analysis)
    : judgeTime(name, name === 'outage' ? client.outageMs : client.excessMs, limit);
  if (!judged || !(limit instanceof Comparison) || limit.holds(Infinity)) return judged;
  if (client.state !== 'recovered') {
    const measured = `at least ${formatDuration(name === 'outage' ? client.outageMs : client.excessMs)}`;
    return { ...judged, measured, miss: describeStayingDown(client, false) };
  }
  if (isRto || judged.miss || !findUsersLimit(limit, analysis)) return judged;
  const healed = listJudgedRecords(client, limit, analysis).filter(({ end }) => end);
  return compareRecords(name, healed, limit, 'was down') ?? judged;
}

function listJudgedRecords(client: ClientOutcome, limit: Comparison, analysis: Analysis): OutageRecord[] {
  return listClientRecords(client, analysis).map((record) => applyJudgedEnd(record, analysis, limit));
}

/** An RTO limits the outage of each failure. An `outage` that the scenario writes limits their sum. */
function judgeDowntime(client: ClientOutcome, rto: Comparison, analysis: Analysis): ClientLimit | null {
  // A length could never be shown to be 0.
  if (rto.value === 0) return judgeTime('outage', client.outageMs, rto);
  return (
    compareRecords('outage', listJudgedRecords(client, rto, analysis), rto, 'was down') ?? judgeTime('outage', 0, rto)
  );
}

function compareRecords(
  name: string,
  records: readonly OutageRecord[],
  bound: Comparison,
  subject: string,
): ClientLimit | null {
  const finding = pickGravest(records.map((one) => compareOutage(one, bound, subject)));
  if (!finding) return null;
  const { verdict, expected, measured, reason = '', excessMs, delay, isCertain } = finding;
  const limit = { name, expected, measured };
  if (verdict === 'pass') return limit;
  if (verdict === 'fail')
    return { ...limit, miss: { text: reason, isProof: false, harm: 'hang', excessMs, delay, isCertain } };
  return {
    ...limit,
    miss: { text: `${describeMiss(name, measured, bound)}, and ${reason}`, isProof: false, isUnclear: true },
  };
}

/** A user's upper limit on the outage also holds for each single request, even if others were answered meanwhile. */
function judgeHang(client: ClientOutcome, limit: Comparison | undefined, analysis: Analysis): ClientLimit | null {
  const record = recordLongestHang(client, analysis);
  if (!record || !limit) return null;
  return compareRecords('longestHang', [applyJudgedEnd(record, analysis, limit)], limit, 'had a request hang');
}

/** No failure has caused such an outage, but a run with it does not show that the limit holds. */
function judgeEarlierOutage({ earlierOutageMs }: ClientOutcome, limit: Comparison | undefined): ClientLimit | null {
  if (earlierOutageMs === undefined || !limit || limit.holds(earlierOutageMs)) return null;
  const measured = formatDuration(earlierOutageMs);
  const miss = { text: `was down before the first fault already, for ${measured}`, isProof: false, isUnclear: true };
  return { name: 'earlier outage', expected: limit.toString(), measured, miss };
}

function findUsersLimit(outage: Comparison | 'any' | undefined, { limits }: Analysis): Comparison | undefined {
  if (!(outage instanceof Comparison) || !outage.operator.startsWith('<')) return undefined;
  const isUsers = outage.option !== undefined || (limits.clients?.origin === 'user' && !limits.clients.isOption);
  return isUsers ? outage : undefined;
}

function judgeTime(name: string, ms: number, limit: Comparison | 'any' | undefined): ClientLimit | null {
  if (!(limit instanceof Comparison)) return null;
  const [expected, measured] = [limit.toString(), formatDuration(ms)];
  if (limit.holds(ms)) return { name, expected, measured };
  const text = describeMiss(name, measured, limit);
  return { name, expected, measured, miss: { text, isProof: false, harm: 'hang', excessMs: ms - limit.value } };
}

function judgeCount(
  name: string,
  count: number | null,
  limit: Comparison | 'any' | undefined,
  harm: HarmKind,
): ClientLimit | null {
  if (count === null || !(limit instanceof Comparison)) return null;
  const [expected, measured] = [limit.toString(), String(count)];
  if (limit.holds(count)) return { name, expected, measured };
  return {
    name,
    expected,
    measured,
    miss: { text: describeMiss(name, measured, limit), isProof: harm !== 'hang', harm },
  };
}

function describeMiss(name: string, measured: string, limit: Comparison): string {
  return `has ${name}: ${measured}, but ${limit.describeSource()} ${limit.toString()}`;
}
