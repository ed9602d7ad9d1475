import type { Analysis } from '../analysis.js';
import { upperBound } from '../checks/write-outage.js';
import { heldTheKey, sawLeaderKey } from '../failover/leader.js';
import { lacksStandby } from '../outage/no-standby.js';
import { durationOf } from '../outage/outage.js';
import type { Check } from '../run-result.js';
import { tellingCheck } from '../verdict.js';
import { findBrokenLinks, type BrokenLink } from './broken-links.js';
import { describeLinks } from './describe-link.js';
import {
  remedyAbsence,
  remedyLoss,
  remedyMisroutes,
  remedyReadOutage,
  remedySessions,
  remedySplitBrain,
  remedyStaleReads,
} from './harm-remedies.js';
import { chooseRemedies } from './link-remedies.js';
import { REMEDIES } from './remedies.js';
import type { Remedy } from './remedy.js';

/** Why a check failed, beyond what it has measured, and what to do about it. */
export interface Diagnosis {
  links: BrokenLink[];
  sentences: string[];
  remedies: Remedy[];
}

export const NO_DIAGNOSIS: Diagnosis = { links: [], sentences: [], remedies: [] };

/** The other checks quote what went wrong, such as a step's error, and have no remedy. */
export const DIAGNOSES: Readonly<Record<string, (analysis: Analysis) => Diagnosis>> = {
  leader: diagnoseLeader,
  takeover: diagnoseOutage,
  'write-outage': diagnoseLength,
  'writes-return': diagnoseOutage,
  'failed-writes': diagnoseOutage,
  timeline: diagnoseOutage,
  'stale-writes': diagnoseSplitBrain,
  'routed-split-brain': diagnoseSplitBrain,
  'lost-writes': onlyRemedy(remedyLoss),
  misroutes: onlyRemedy(remedyMisroutes),
  'hung-sessions': onlyRemedy(remedySessions),
  'never-answered': onlyRemedy(remedySessions),
  'stale-reads': onlyRemedy(remedyStaleReads),
  'read-outage': onlyRemedy(remedyReadOutage),
  rejoin: onlyRemedy(remedyAbsence),
  'old-leader': onlyRemedy(remedyAbsence),
  convergence: onlyRemedy(remedyAbsence),
};

/** The diagnosis of the most telling failed check that has one. */
export function diagnose(analysis: Analysis, checks: readonly Check[]): Diagnosis {
  const failed = tellingCheck('fail', checks);
  if (!failed) return NO_DIAGNOSIS;
  const others = checks.filter((check) => check !== failed);
  return DIAGNOSES[failed.name]?.(analysis) ?? diagnose(analysis, others);
}

function onlyRemedy(choose: (analysis: Analysis) => Remedy[]): (analysis: Analysis) => Diagnosis {
  return (analysis) => ({ ...NO_DIAGNOSIS, remedies: choose(analysis) });
}

function diagnoseOutage(analysis: Analysis, hasHoldups = analysis.outage.neverEnded): Diagnosis {
  const { worst: outage } = analysis.outage;
  if (!outage) return NO_DIAGNOSIS;
  const links = findBrokenLinks(analysis, outage);
  const inRun = links.map((link) => ({ ...link, analysis, outage, hasHoldups }));
  const remedies = [...inRun.flatMap(chooseRemedies), ...(lacksStandby(analysis) ? remedyAbsence(analysis) : [])];
  return { links, sentences: describeLinks(inRun), remedies };
}

/** A scenario may also demand an outage. One that was too short needs no remedy. */
function diagnoseLength(analysis: Analysis): Diagnosis {
  const { writeOutage } = analysis.scenario.expect;
  const { neverEnded, all } = analysis.outage;
  const downMs = all.reduce((sum, outage) => sum + durationOf(outage), 0);
  const isTooLong =
    neverEnded || writeOutage === 'none' || writeOutage === 'promised' || downMs > (upperBound(analysis) ?? Infinity);
  return { ...diagnoseOutage(analysis), ...(!isTooLong && { remedies: [] }) };
}

/** A leader that keeps its key stays, whatever else is broken. That surprises more users than any failure. */
function diagnoseLeader(analysis: Analysis): Diagnosis {
  const { facts, leadership, outage } = analysis;
  const diagnosis = diagnoseOutage(analysis, leadership.change === null);
  const { before } = leadership;
  const time = { fromMs: facts.firstFaultMs ?? facts.load.fromMs, toMs: facts.load.toMs };
  const hasKept = before !== null && sawLeaderKey(analysis) && heldTheKey(facts.leaderKeys, before, time);
  const hasRenewed = hasKept && !diagnosis.links.some(({ link }) => link === 'dcs' || link === 'leader-key');
  if (!hasRenewed) return diagnosis;
  const sentences = outage.worst
    ? diagnosis.sentences
    : [`No link broke: ${before} kept the leader key, and took writes.`];
  return { ...diagnosis, sentences, remedies: [...diagnosis.remedies.slice(0, 1), REMEDIES.failoverNeedsKey] };
}

function diagnoseSplitBrain(analysis: Analysis): Diagnosis {
  const { facts, splitBrain } = analysis;
  const [first] = splitBrain.all.stale;
  const [node] = splitBrain.all.nodes;
  const state = facts.members.findLast((member) => member.node === node && first && member.t <= first.t);
  const sentences =
    state?.reachable === false
      ? [
          `The first broken link was the leader key: Patroni on ${state.node} had stopped answering, so it neither renewed the key nor demoted PostgreSQL.`,
        ]
      : [];
  return { links: [], sentences, remedies: remedySplitBrain(analysis) };
}
