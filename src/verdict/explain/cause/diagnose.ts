import { isUpperLimit } from '../../../core/comparison.js';
import { durationOf } from '../../../core/interval.js';
import { formatList, sentence } from '../../../core/words.js';
import { fingerprintError } from '../../../history/log-error.js';
import { hasTag, type CheckName } from '../../checks/index.js';
import { findLowerBoundMs, upperBound } from '../../checks/kinds/failover-time.js';
import type { Check } from '../../checks/result.js';
import type { Analysis } from '../../measure/analysis.js';
import { heldTheKey, sawLeaderKey } from '../../measure/failover/leader.js';
import { findOutageEnd } from '../../measure/outage/endless.js';
import { findPartialOutage } from '../../measure/outage/hung-sessions.js';
import { lacksStandby, NO_STANDBY } from '../../measure/outage/no-standby.js';
import { recordWait, summarizeOutage, type OutageRecord } from '../../measure/outage/record.js';
import { applyWorstCase } from '../../measure/outage/route-records.js';
import { lacksRewindAtWorst } from '../../measure/outage/standby-rewind.js';
import type { NodeError } from '../../measure/rejoin/node-errors.js';
import { isQuotable, quoteErrors } from '../../measure/rejoin/quote-errors.js';
import { isErrorOfRunningServer, isWithin } from './answers.js';
import { explainWrongWinner, hasWrongWinner } from './election.js';
import { explainExpiry } from './expiry.js';
import { HARM_REMEDIES } from './harm-remedies.js';
import { chooseNodeRemedies, listAbsent } from './node-remedies.js';
import { explainPromotion, isLostToStalePromotion } from './promotions.js';
import { explainRefusal, findRefusedStep } from './refusals.js';
import type { Remedy } from './remedy.js';
import { showOutage, type Shown } from './show-outage.js';
import { isByRule, STATE_REMEDIES } from './state-remedies.js';
import { showState } from './show-state.js';

/** What the run saw of a failed check, beyond what that has measured, and what to do about it. */
export interface Diagnosis {
  shown?: Shown;
  /** The errors that a program has repeated, as sentences. */
  errors?: string[];
  sentences: string[];
  remedies: Remedy[];
  /** It covers the worst outage of writes. */
  isOfOutage?: true;
  /** It quotes the line that decides, or needs none. */
  isComplete?: boolean;
}

const NO_DIAGNOSIS: Diagnosis = { sentences: [], remedies: [] };

const LACK_OF_REWIND: Diagnosis = {
  ...NO_DIAGNOSIS,
  remedies: [
    { text: 'Turn on `use_pg_rewind`, with `wal_log_hints` or data checksums.', rule: 'no-rewind', when: () => true },
  ],
  isOfOutage: true,
  isComplete: true,
};

/** `failed` has the names of all failed checks. */
type Diagnose = (analysis: Analysis, check: Check, failed: readonly string[]) => Diagnosis;

/** For the checks that are about neither an outage nor split-brain. */
export const DIAGNOSES: Readonly<Partial<Record<CheckName, Diagnose>>> = {
  // The check's finding quotes PostgreSQL. The logs only tell of the crash.
  amcheck: () => ({ ...NO_DIAGNOSIS, isComplete: true }),
  timeline: diagnoseOutage,
  leader: diagnoseLeader,
  'lost-writes': diagnoseLoss,
  answers: diagnoseRefusal,
  steps: diagnoseRefusal,
  rejoin: diagnoseAbsence,
  convergence: diagnoseAbsence,
  'hung-sessions': diagnoseHang,
  'read-outage': diagnoseReads,
  routes: diagnoseRoute,
  clients: diagnoseClients,
};

/** What the history proves about one failed check. The nodes' own words are quoted apart from it (decisions/). */
export function diagnose(analysis: Analysis, check: Check, failed: readonly string[]): Diagnosis {
  const diagnosis = chooseDiagnosis(check.name)?.(analysis, check, failed) ?? NO_DIAGNOSIS;
  const remedies = HARM_REMEDIES.filter(
    (remedy) => remedy.checks.some((name) => name === check.name) && remedy.when(analysis),
  );
  const hasError = analysis.nodeErrors.some((error) => check.evidence.includes(error.event) && isQuotable(error));
  const whole = { ...diagnosis, remedies: [...remedies, ...diagnosis.remedies], ...(hasError && { isComplete: true }) };
  const state = whole.shown?.state ? undefined : showState(analysis, [check]);
  return state ? { ...whole, shown: { ...whole.shown, state: { ...state, isAside: true } } } : whole;
}

function chooseDiagnosis(name: string): Diagnose | undefined {
  if (hasTag(name, 'write-outage')) return diagnoseOutage;
  if (hasTag(name, 'split-brain')) return diagnoseSplitBrain;
  return DIAGNOSES[name as CheckName];
}

function diagnoseOutage(analysis: Analysis, check: Check, failed: readonly string[]): Diagnosis {
  const { facts, scenario, leadership, nodeErrors, routeOutages } = analysis;
  const wanted = scenario.expect.leader === 'fails-over' ? 'changes' : scenario.expect.leader;
  const isLengthMissed = failed.some((name) => hasTag(name, 'write-outage'));
  const hasMoved = check.name === 'timeline' || (check.name === 'leader' && wanted === 'stays');
  const { change } = leadership;
  const records = applyWorstCase(routeOutages[0].records, analysis);
  const record = hasMoved && change ? records.find((one) => isWithin(change, one)) : pickRecord(records);
  if (!record) return NO_DIAGNOSIS;
  if (hasTag(check.name, 'write-outage') && lacksRewindAtWorst(analysis)) return LACK_OF_REWIND;
  const limitMs = hasMoved ? 0 : isLengthMissed ? (upperBound(analysis) ?? findOpenLimitMs(analysis)) : Infinity;
  // The timers of a failover that should not have begun explain nothing.
  const own = hasMoved ? { ...record, timers: [] } : record;
  const { shown, state } = showOutage({ record: own, limitMs, facts, use: 'write' }, analysis);
  if (hasMoved || !isLengthMissed) delete shown.timeSpent;
  const isStandbyNeeded = lacksStandby(analysis);
  // What keeps a leader from starting has also made it give its key up.
  const errors = nodeErrors.filter(
    (error) =>
      error.failedTo === 'lead' ||
      isStandbyNeeded ||
      (error.cannotStart &&
        error.node === state.leader &&
        state.answer?.kind === 'not-running' &&
        wasLoggedBy(record.toMs, error, analysis)),
  );
  const isAllTimers = shown.state?.isAside === true;
  const awaitsStandby = isAllTimers && state.answer?.kind === 'commits-hang' && facts.config?.patroni.synchronousMode;
  const sentences = [
    ...(hasMoved ? explainExpiry(analysis, record) : []),
    ...(awaitsStandby ? [`Commits on ${state.leader} waited for its synchronous standby.`] : []),
    ...(isStandbyNeeded && check.name !== 'write-outage' ? [sentence(NO_STANDBY)] : []),
  ];
  // A scenario may also demand an outage. One that was too short needs no remedy.
  const isTooLong = isLengthMissed && durationOf(record) >= findLowerBoundMs(analysis);
  const remedies: Remedy[] = STATE_REMEDIES.filter(
    ({ leader, when }) => (leader && wanted !== 'any' ? leader.includes(wanted) : isTooLong) && when(state),
  );
  if (isStandbyNeeded) remedies.push(...chooseNodeRemedies(analysis));
  const isRefused = state.answer?.kind === 'writes' && isErrorOfRunningServer(state.mostFailed[0]?.code);
  const isComplete = isAllTimers || isRefused || errors.some(isQuotable) || (state.holder === null && isByRule(state));
  const quotes = quoteErrors(
    errors.filter(
      ({ event }, index) => !check.evidence.includes(event) && errors.findIndex((one) => one.event === event) === index,
    ),
  );
  return { shown, errors: quotes, sentences, remedies, isOfOutage: true, isComplete };
}

/** Whether a node had logged its error by that time. One that begins after an outage has not caused it. */
function wasLoggedBy(atMs: number, { node, message }: NodeError, { facts }: Analysis): boolean {
  const fingerprint = fingerprintError(message);
  return facts.logErrors.some(
    (one) => one.node === node && one.t <= atMs && fingerprintError(one.message) === fingerprint,
  );
}

/** An outage without an end is graver than any other. The first of the others has the longest worst case. */
function pickRecord(records: readonly OutageRecord[]): OutageRecord | undefined {
  return records.find(({ end }) => end) ?? records[0];
}

/** Without a time limit, either no write may fail, or writes only have to come back. */
function findOpenLimitMs({ scenario: { expect } }: Analysis): number {
  return expect.writeOutage === 'none' || expect.failedWrites !== undefined ? 0 : Infinity;
}

function diagnoseRoute(analysis: Analysis): Diagnosis {
  const all = analysis.routeOutages.slice(1).flatMap(({ facts, records }) => {
    const record = pickRecord(applyWorstCase(records, analysis));
    return record ? { facts, record, ms: record.end ? Number.MAX_VALUE : summarizeOutage(record).worstMs } : [];
  });
  const [worst] = all.sort((a, b) => b.ms - a.ms);
  const limitMs = upperBound(analysis) ?? findOpenLimitMs(analysis);
  if (!worst || (worst.ms <= limitMs && !worst.record.end)) return NO_DIAGNOSIS;
  const { shown } = showOutage({ ...worst, limitMs, use: 'write' }, analysis);
  return { ...NO_DIAGNOSIS, shown, isComplete: shown.state?.isAside === true };
}

function diagnoseReads(analysis: Analysis): Diagnosis {
  const { facts, readOutage, scenario } = analysis;
  const { main } = readOutage;
  if (!main) return NO_DIAGNOSIS;
  const limit = scenario.expect.readOutage;
  const limitMs = isUpperLimit(limit) ? limit.value : Infinity;
  const end = findOutageEnd({ parts: [main], first: main.first }, facts, analysis);
  const record: OutageRecord = { ...recordWait('load', main, []), kind: 'reads', end };
  const { state } = showOutage({ record, limitMs, facts, use: 'read' }, analysis).shown;
  return { ...NO_DIAGNOSIS, shown: { ...(state && { state }) } };
}

/** A leader that keeps its key stays, whatever else is broken. That surprises more users than any failure. */
function diagnoseLeader(analysis: Analysis, check: Check, failed: readonly string[]): Diagnosis {
  // How long the failover took says nothing about who won it.
  if (hasWrongWinner(analysis)) return { ...NO_DIAGNOSIS, sentences: [explainWrongWinner(analysis) ?? []].flat() };
  const { facts, leadership } = analysis;
  const { before } = leadership;
  const isRefused = leadership.change === null && findRefusedStep(analysis)?.answer !== undefined;
  if (isRefused) return diagnoseRefusal(analysis);
  const diagnosis = diagnoseOutage(analysis, check, failed);
  const time = { fromMs: facts.firstFaultMs ?? facts.load.fromMs, toMs: facts.load.toMs };
  const hasKept = before !== null && sawLeaderKey(analysis) && heldTheKey(facts.leaderKeys, before, time);
  // Why a request for a switchover came to nothing, only Patroni's log tells.
  const wasAsked = facts.dcsKeys.some(({ key, t }) => key === 'failover' && t >= time.fromMs);
  if (!hasKept || wasAsked || analysis.facts.logs.some((log) => log.tag === 'dcs-error' && isWithin(log, time)))
    return diagnosis;
  const rule = `No other node may take over while ${before} keeps the leader key.`;
  return { ...diagnosis, sentences: [...diagnosis.sentences, rule] };
}

function diagnoseRefusal(analysis: Analysis): Diagnosis {
  const remedies = chooseNodeRemedies(analysis);
  // The remedies speak of "the node".
  const absent = remedies.length > 0 ? [`At the end, ${formatList(listAbsent(analysis))} did not stream.`] : [];
  const refusal = explainRefusal(analysis);
  const isComplete = refusal.length > 0 && listAbsent(analysis).length === 0;
  return { sentences: [...refusal, ...absent], remedies, isComplete };
}

function diagnoseHang(analysis: Analysis): Diagnosis {
  const all = analysis.routeOutages.flatMap((route) =>
    (['writer', 'reader'] as const).flatMap((pool) => {
      const partial = findPartialOutage(pool, route, analysis);
      const { bound } = analysis.limits[pool === 'writer' ? 'writeOutage' : 'readOutage'] ?? {};
      const limitMs = isUpperLimit(bound) ? bound.value : Infinity;
      const use = pool === 'writer' ? ('write' as const) : ('read' as const);
      const ms = partial ? summarizeOutage(partial.record).worstMs : 0;
      return partial ? { ...partial, facts: route.facts, use, limitMs, ms, isMissed: ms > limitMs } : [];
    }),
  );
  const [worst] = all.sort((a, b) => Number(b.isMissed) - Number(a.isMissed) || b.ms - a.ms);
  if (!worst) return NO_DIAGNOSIS;
  const { record, isHang } = worst;
  const isStranded = record.timers.some(({ name }) => name === 'retransmission');
  // The settings of that timer are those of the failover before it.
  const timers = isStranded ? record.timers.map((timer) => ({ ...timer, settings: [] })) : record.timers;
  const { shown } = showOutage({ ...worst, record: { ...record, timers } }, analysis);
  if (!shown.isOfTimers) delete shown.timeSpent;
  const stranded =
    'The virtual IP left the host of these sessions. Each goes on only with the next retransmission, and TCP doubles its pause each time.';
  const text = "Give your clients a timeout below your limit, such as libpq's `tcp_user_timeout` with keepalives.";
  const needsTimeout = isHang && !analysis.hungPools.some(({ isKeptByProxy }) => isKeptByProxy);
  const remedies = needsTimeout
    ? [{ text, ...(isStranded && { hazard: 'stranded-connections' }), when: () => true }]
    : [];
  return { shown, sentences: isStranded ? [stranded] : [], remedies, isComplete: isHang };
}

/** A function's own error says why it stayed down beside a working cluster, and the nodes' logs do not. */
function diagnoseClients({ clients }: Analysis, { limits = [] }: Check): Diagnosis {
  const failed = clients.filter(({ name }) => limits.some((one) => one.client === name && one.verdict === 'fail'));
  const isComplete = failed.length > 0 && failed.every(({ isFunction, cause }) => isFunction && cause);
  return { ...NO_DIAGNOSIS, ...(isComplete && { isComplete }) };
}

function diagnoseLoss(analysis: Analysis): Diagnosis {
  return { ...NO_DIAGNOSIS, sentences: explainPromotion(analysis), isComplete: isLostToStalePromotion(analysis) };
}

function diagnoseAbsence(analysis: Analysis): Diagnosis {
  return { ...NO_DIAGNOSIS, remedies: chooseNodeRemedies(analysis) };
}

function diagnoseSplitBrain({ facts, splitBrain, leadership }: Analysis): Diagnosis {
  const [first] = splitBrain.all.stale;
  const [node] = splitBrain.all.nodes;
  const state = facts.members.findLast((member) => member.node === node && first && member.t <= first.t);
  if (state?.reachable !== false || leadership.change === null) return NO_DIAGNOSIS;
  const sentence = `Patroni on ${state.node} had stopped answering, while its PostgreSQL went on taking writes.`;
  return { ...NO_DIAGNOSIS, sentences: [sentence] };
}
