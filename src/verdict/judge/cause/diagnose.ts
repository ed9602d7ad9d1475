import type { Analysis } from '../analysis.js';
import { findLowerBoundMs } from '../checks/write-outage.js';
import { heldTheKey, sawLeaderKey } from '../failover/leader.js';
import { lacksStandby } from '../outage/no-standby.js';
import { durationOf } from '../outage/outage.js';
import type { Check } from '../run-result.js';
import { tellingCheck } from '../verdict.js';
import { findBrokenLinks, type BrokenLink } from './broken-links.js';
import { describeLinks } from './describe-link.js';
import { HARM_REMEDIES } from './harm-remedies.js';
import { LINK_REMEDIES } from './link-remedies.js';
import { chooseNodeRemedies } from './node-remedies.js';
import { findRefusal, findRefusedStep, quoteLogs } from './quotes.js';
import type { Remedy } from './remedy.js';
import { hasTag, type CheckName } from '../checks/index.js';

/** Why a check failed, beyond what it has measured, and what to do about it. */
export interface Diagnosis {
  links: BrokenLink[];
  sentences: string[];
  remedies: Remedy[];
}

export const NO_DIAGNOSIS: Diagnosis = { links: [], sentences: [], remedies: [] };

type Diagnose = (analysis: Analysis, failed: readonly string[]) => Diagnosis;

/** For the checks that are about neither an outage nor split-brain. `failed` has the names of all failed checks. */
export const DIAGNOSES: Readonly<Partial<Record<CheckName, Diagnose>>> = {
  timeline: diagnoseOutage,
  leader: diagnoseLeader,
  answers: diagnoseStep,
  steps: diagnoseStep,
  rejoin: diagnoseAbsence,
  'old-leader': diagnoseAbsence,
  convergence: diagnoseAbsence,
};

/** The diagnosis of the most telling failed check. A remedy for a lesser one would be read as one for that. */
export function diagnose(analysis: Analysis, checks: readonly Check[]): Diagnosis {
  const { name = '' } = tellingCheck('fail', checks) ?? {};
  const failed = checks.filter(({ verdict }) => verdict === 'fail').map((check) => check.name);
  const diagnosis = chooseDiagnosis(name)?.(analysis, failed) ?? NO_DIAGNOSIS;
  const remedies = HARM_REMEDIES.filter(
    (remedy) => remedy.checks.some((check) => check === name) && remedy.when(analysis),
  );
  return { ...diagnosis, remedies: [...remedies, ...diagnosis.remedies] };
}

function chooseDiagnosis(name: string): Diagnose | undefined {
  if (hasTag(name, 'write-outage')) return diagnoseOutage;
  if (hasTag(name, 'split-brain')) return diagnoseSplitBrain;
  return DIAGNOSES[name as CheckName];
}

function diagnoseOutage(analysis: Analysis, failed: readonly string[]): Diagnosis {
  const { facts, scenario, leadership } = analysis;
  const { worst: outage, neverEnded } = analysis.outage;
  if (!outage) return NO_DIAGNOSIS;
  const links = findBrokenLinks(analysis, outage);
  const hasHoldups = failed.includes('leader') ? leadership.change === null : neverEnded;
  const inRun = links.map((link) => ({ ...link, analysis, outage, hasHoldups, patroni: facts.config?.patroni }));
  const sentences = describeLinks(inRun);
  const refusal = findRefusal(facts, outage);
  if (refusal !== undefined && !links.some(({ kind }) => kind === 'refuses' || kind === 'connection-fails'))
    sentences.push(`The load was refused with “${refusal}”.`);

  // A scenario may also demand an outage. One that was too short needs no remedy.
  const isTooLong =
    failed.some((name) => hasTag(name, 'write-outage')) && durationOf(outage) >= findLowerBoundMs(analysis);
  const wanted = scenario.expect.leader;
  const useful = LINK_REMEDIES.filter(({ leader }) =>
    leader && wanted !== 'any' ? leader.includes(wanted) : isTooLong,
  );
  const remedies: Remedy[] = useful.filter(({ when }) => inRun.some(when));
  if (lacksStandby(analysis)) remedies.push(...chooseNodeRemedies(analysis));
  if (remedies.length === 0 || links[0]?.kind === 'dcs-errors' || (links[0]?.link === 'connection' && !refusal))
    sentences.push(...quoteLogs(analysis, outage, links.at(-1)?.leader ?? leadership.before));
  return { links, sentences, remedies };
}

/** A leader that keeps its key stays, whatever else is broken. That surprises more users than any failure. */
function diagnoseLeader(analysis: Analysis, failed: readonly string[]): Diagnosis {
  const { facts, leadership, outage } = analysis;
  const { before } = leadership;
  const time = { fromMs: facts.firstFaultMs ?? facts.load.fromMs, toMs: facts.load.toMs };
  const diagnosis = outage.worst
    ? diagnoseOutage(analysis, failed)
    : { ...NO_DIAGNOSIS, sentences: quoteLogs(analysis, time, before) };
  const hasKept = before !== null && sawLeaderKey(analysis) && heldTheKey(facts.leaderKeys, before, time);
  if (!hasKept || diagnosis.links.some(({ link }) => link === 'dcs' || link === 'leader-key')) return diagnosis;
  const rule = `Patroni replaces no leader that keeps its key, as ${before} did.`;
  return { ...diagnosis, sentences: [...diagnosis.sentences, rule] };
}

function diagnoseStep(analysis: Analysis, failed: readonly string[]): Diagnosis {
  if (failed.some((name) => hasTag(name, 'write-outage'))) return diagnoseOutage(analysis, failed);
  const time = findRefusedStep(analysis);
  return { ...NO_DIAGNOSIS, sentences: time ? quoteLogs(analysis, time, analysis.leadership.before) : [] };
}

function diagnoseAbsence(analysis: Analysis): Diagnosis {
  return { ...NO_DIAGNOSIS, remedies: chooseNodeRemedies(analysis) };
}

function diagnoseSplitBrain({ facts, splitBrain, leadership }: Analysis): Diagnosis {
  const [first] = splitBrain.all.stale;
  const [node] = splitBrain.all.nodes;
  const state = facts.members.findLast((member) => member.node === node && first && member.t <= first.t);
  if (state?.reachable !== false || leadership.change === null) return NO_DIAGNOSIS;
  const sentence = `The first broken link was the leader key: Patroni on ${state.node} had stopped answering, so it neither renewed the key nor demoted PostgreSQL.`;
  return { ...NO_DIAGNOSIS, sentences: [sentence] };
}
