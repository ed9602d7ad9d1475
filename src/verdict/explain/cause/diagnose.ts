import type { Analysis } from '../../measure/analysis.js';
import { formatList, sentence } from '../../../core/words.js';
import { hasTag, type CheckName } from '../../checks/index.js';
import { findLowerBoundMs, upperBound } from '../../checks/kinds/write-outage.js';
import { heldTheKey, sawLeaderKey } from '../../measure/failover/leader.js';
import { findPartialOutage } from '../../measure/outage/hung-sessions.js';
import { lacksStandby, NO_STANDBY } from '../../measure/outage/no-standby.js';
import { lacksRewindAtWorst } from '../../measure/outage/standby-rewind.js';
import { durationOf } from '../../../core/interval.js';
import { isQuotable, quoteErrors } from '../../measure/rejoin/quote-errors.js';
import type { Check } from '../../checks/result.js';
import { findBrokenLinks, type BrokenLink } from './broken-links.js';
import { describeLinks } from './describe-link.js';
import { explainSyncKey, explainWrongWinner, hasWrongWinner } from './election.js';
import { HARM_REMEDIES } from './harm-remedies.js';
import { describeFaults, describeStandbys, quoteHoldups } from './link-evidence.js';
import { LINK_REMEDIES } from './link-remedies.js';
import { isWithin, type BreakKind } from './links.js';
import { chooseNodeRemedies, listAbsent } from './node-remedies.js';
import { explainPromotion, isLostToStalePromotion } from './promotions.js';
import { explainRefusal, findRefusal, findRefusedStep } from './refusals.js';
import type { Remedy } from './remedy.js';

/** Why a check failed, beyond what it has measured, and what to do about it. */
export interface Diagnosis {
  links: BrokenLink[];
  sentences: string[];
  remedies: Remedy[];
  /** It covers the worst outage of writes. */
  isOfOutage?: true;
  /** It quotes the line that decides, or needs none. */
  isComplete?: boolean;
}

const NO_DIAGNOSIS: Diagnosis = { links: [], sentences: [], remedies: [] };

const LACK_OF_REWIND: Diagnosis = {
  ...NO_DIAGNOSIS,
  remedies: [
    { text: 'Turn on `use_pg_rewind`, with `wal_log_hints` or data checksums.', rule: 'no-rewind', when: () => true },
  ],
  isOfOutage: true,
  isComplete: true,
};

/** Their own clause already says why the load was refused. */
const TELL_REFUSAL: readonly BreakKind[] = ['refuses', 'connection-fails', 'in-recovery'];

/** `failed` has the names of all failed checks. */
type Diagnose = (analysis: Analysis, check: Check, failed: readonly string[]) => Diagnosis;

/** For the checks that are about neither an outage nor split-brain. */
export const DIAGNOSES: Readonly<Partial<Record<CheckName, Diagnose>>> = {
  timeline: diagnoseOutage,
  leader: diagnoseLeader,
  'lost-writes': diagnoseLoss,
  answers: diagnoseRefusal,
  steps: diagnoseRefusal,
  rejoin: diagnoseAbsence,
  convergence: diagnoseAbsence,
  'hung-sessions': diagnoseHang,
};

/** What the history proves about one failed check. The nodes' own words are quoted apart from it (decisions/). */
export function diagnose(analysis: Analysis, check: Check, failed: readonly string[]): Diagnosis {
  const diagnosis = chooseDiagnosis(check.name)?.(analysis, check, failed) ?? NO_DIAGNOSIS;
  const remedies = HARM_REMEDIES.filter(
    (remedy) => remedy.checks.some((name) => name === check.name) && remedy.when(analysis),
  );
  const hasError = analysis.nodeErrors.some((error) => check.evidence.includes(error.event) && isQuotable(error));
  return { ...diagnosis, remedies: [...remedies, ...diagnosis.remedies], ...(hasError && { isComplete: true }) };
}

function chooseDiagnosis(name: string): Diagnose | undefined {
  if (hasTag(name, 'write-outage')) return diagnoseOutage;
  if (hasTag(name, 'split-brain')) return diagnoseSplitBrain;
  return DIAGNOSES[name as CheckName];
}

function diagnoseOutage(analysis: Analysis, check: Check, failed: readonly string[]): Diagnosis {
  const { facts, scenario, leadership, nodeErrors } = analysis;
  const { worst, all, neverEnded } = analysis.outage;
  const wanted = scenario.expect.leader === 'fails-over' ? 'changes' : scenario.expect.leader;
  const isLengthMissed = failed.some((name) => hasTag(name, 'write-outage'));
  const hasMoved = check.name === 'timeline' || (check.name === 'leader' && wanted === 'stays');
  const { change } = leadership;
  const outage = hasMoved && !isLengthMissed && change ? all.find((one) => isWithin(change, one)) : worst;
  if (!outage) return NO_DIAGNOSIS;
  if (hasTag(check.name, 'write-outage') && lacksRewindAtWorst(analysis)) return LACK_OF_REWIND;
  const limitMs = isLengthMissed ? (upperBound(analysis) ?? 0) : Infinity;
  const links = findBrokenLinks(analysis, outage, { limitMs, isStart: hasMoved });
  const hasHoldups = check.name === 'leader' ? change === null : neverEnded;
  const unmended = links.find(({ isUnmended }) => isUnmended);
  const run = { analysis, outage, hasHoldups, patroni: facts.config?.patroni };
  const inRun = links.map((link) => ({ ...link, ...run, isOutlasted: unmended !== undefined && unmended !== link }));
  const quotes = inRun.flatMap(quoteHoldups);
  const sentences = [...describeLinks(inRun, isLengthMissed), ...quotes, ...inRun.flatMap(describeStandbys)];
  const refusal = findRefusal(facts, outage);
  if (refusal !== undefined && !links.some(({ kind }) => TELL_REFUSAL.includes(kind)))
    sentences.push(`The load was refused with “${refusal}”.`);
  const unreplaced = links.find(({ kind }) => kind === 'key-free' || (kind === 'not-running' && wanted === 'changes'));
  if (unreplaced && wanted !== 'stays') sentences.push(...explainSyncKey(analysis, unreplaced.leader, outage));
  const isStandbyNeeded = lacksStandby(analysis);
  // What keeps a leader from starting has also made it give its key up.
  const errors = nodeErrors.filter(
    ({ node, failedTo, cannotStart }) =>
      failedTo === 'lead' ||
      isStandbyNeeded ||
      (cannotStart && links.some((link) => link.kind === 'not-running' && link.leader === node)),
  );
  sentences.push(...quoteErrors(errors.filter(({ event }) => !check.evidence.includes(event))));
  if (isStandbyNeeded && check.name !== 'write-outage') sentences.push(sentence(NO_STANDBY));
  sentences.push(...describeFaults(inRun));

  // A scenario may also demand an outage. One that was too short needs no remedy.
  const isTooLong = isLengthMissed && durationOf(outage) >= findLowerBoundMs(analysis);
  const useful = LINK_REMEDIES.filter(({ leader }) =>
    leader && wanted !== 'any' ? leader.includes(wanted) : isTooLong,
  );
  const remedies: Remedy[] = useful.filter(({ when }) => inRun.some(when));
  if (isStandbyNeeded) remedies.push(...chooseNodeRemedies(analysis));
  const isRefused =
    refusal !== undefined && links.some(({ kind }) => kind === 'refuses' || kind === 'connection-fails');
  const isComplete = quotes.length > 0 || isRefused || errors.some(isQuotable);
  return { links, sentences, remedies, isOfOutage: true, isComplete };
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
  if (!hasKept || wasAsked || diagnosis.links.some(({ link }) => link === 'dcs' || link === 'leader-key'))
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
  return { links: [], sentences: [...refusal, ...absent], remedies, isComplete };
}

function diagnoseHang(analysis: Analysis): Diagnosis {
  const isStranded = analysis.routeOutages.some((route) =>
    findPartialOutage('writer', route, analysis)?.record.timers.some(({ name }) => name === 'retransmission'),
  );
  if (!isStranded) return NO_DIAGNOSIS;
  const cause =
    "The virtual IP left the host of these sessions. Each goes on only with TCP's next retransmission after the address has arrived elsewhere, and TCP doubles its pause each time.";
  const text = "Give your clients a timeout below your limit, such as libpq's `tcp_user_timeout` with keepalives.";
  const remedies = [{ text, hazard: 'stranded-connections', when: () => true }];
  return { links: [], sentences: [cause], remedies, isComplete: true };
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
