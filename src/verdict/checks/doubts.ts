import type { Analysis } from '../measure/analysis.js';
import { blindReason, type CheckDefinition, type Finding } from './check.js';
import { lapsedOf } from '../measure/events/lapses.js';
import { CUT_SHORT, vainWaits } from '../measure/events/waits.js';
import { findLoadDoubt } from './load-doubt.js';
import { isCutShort } from '../measure/outage/downtime.js';
import type { Check, Doubt } from './result.js';
import { findDefinition, hasTag } from './index.js';
import { listTwinDoubts } from './files-say.js';
import { CONTAINER_REMOVED } from '../../core/removal.js';
import { describeSuspensions } from '../measure/harness/suspensions.js';
import { describeLightLoad } from '../measure/rejoin/background-rate.js';
import { measureBackground } from '../measure/rejoin/data.js';
import { isSeenHarm } from './verdict.js';

/** All that speaks against taking a finding for the cluster's own doing. verdict.ts weighs it. */
export function listDoubts(definition: CheckDefinition, finding: Finding, analysis: Analysis): Doubt[] {
  const { machineCanExplain: canExplain } = definition;
  const { aborted, firstFaultMs, suspensions } = analysis.facts;
  // A container stops some time before it is removed.
  if (aborted?.code === CONTAINER_REMOVED && finding.verdict === 'fail' && !isSeenHarm({ ...definition, ...finding }))
    return [{ kind: 'abort', reason: aborted.message }];
  if (suspensions.length > 0 && finding.verdict !== 'fail' && hasTag(definition.name, 'speed'))
    return [{ kind: 'load', reason: describeSuspensions(suspensions) }];
  const ofTwin = listTwinDoubts(definition.name, finding, analysis);
  const light = findLightLoad(definition, finding, analysis);
  const unseen = [...light, ...findUnseen(definition, finding, analysis)];
  if (finding.verdict === 'pass' && (finding.doubts ?? []).length + unseen.length + ofTwin.length === 0) return [];
  const isOpenToLoad = typeof canExplain === 'function' ? canExplain(analysis) : canExplain;
  // What no slow machine can explain, a longer wait would not have changed.
  const cutShort = isOpenToLoad ? findCutShort(definition, finding, analysis) : [];
  const own = [...(finding.doubts ?? []), ...unseen, ...cutShort, ...ofTwin];

  if (
    aborted &&
    (canAbortExplain(definition, finding, analysis) || (isOpenToLoad && aborted.reason === 'inconclusive'))
  ) {
    if (aborted.reason === 'interrupted') return [{ kind: 'interruption', reason: 'the run was interrupted' }];
    const reason = firstFaultMs === null ? 'no fault was injected' : 'the run was aborted during its faults';
    return [{ kind: 'abort', reason }];
  }

  // Harm that was seen stands. Harm that was expected and has not come has no evidence.
  const needsFaults = isOpenToLoad || definition.needsFaults || finding.evidence.length === 0;
  if (needsFaults && lapsedOf(analysis).length > 0)
    return [...own, { kind: 'lapse', reason: 'a fault ended before its heal' }];

  // A load that is too much for the machine keeps it busy, so a repeat would measure no better.
  if (!isOpenToLoad || light.length > 0) return own;
  // Of the doubts about a pass, load can have caused only those of the measurement.
  const evidence = own.flatMap((doubt) => (doubt.kind === 'measurement' ? (doubt.evidence ?? finding.evidence) : []));
  const load = findLoadDoubt(definition, finding.verdict === 'pass' ? { ...finding, evidence } : finding, analysis);
  return load ? [...own, load] : own;
}

/** A limit that was met under less than half of the requested load may be missed under all of it. */
function findLightLoad({ name }: CheckDefinition, { verdict, expected }: Finding, analysis: Analysis): Doubt[] {
  if (verdict !== 'pass' || expected === 'any' || !hasTag(name, 'speed', 'objective')) return [];
  const reason = describeLightLoad(measureBackground(analysis));
  return reason === undefined ? [] : [{ kind: 'measurement', reason }];
}

/** What a pass lacks of its `needs`. A violation that was seen stands, however blind an observer was. */
function findUnseen({ needs = {} }: CheckDefinition, { verdict }: Finding, analysis: Analysis): Doubt[] {
  if (verdict !== 'pass') return [];
  const blind = analysis.blindness.find(
    (one) => needs.sight?.includes(one.kind) && (needs.matters?.(one, analysis) ?? true),
  );
  return blind ? [{ kind: 'measurement', reason: blindReason(blind), evidence: blind.events }] : [];
}

function canAbortExplain({ abortCanExplain }: CheckDefinition, finding: Finding, analysis: Analysis): boolean {
  if (finding.verdict !== 'fail') return analysis.facts.aborted?.reason === 'interrupted';
  if (finding.isShortfall && isCutShort(analysis)) return true;
  return abortCanExplain?.(analysis, finding) ?? false;
}

/** Whether the run can pass while this check is undecided. */
export function isDispensable(
  definition: CheckDefinition,
  finding: Finding,
  analysis: Analysis,
  others: readonly Check[],
): boolean {
  const { askedBy, isHarmless } = definition;
  const { facts, scenario } = analysis;
  if (facts.aborted) return false;
  // Without a write before the fault, none could have been lost.
  const hasWritten = facts.acks.some(({ t }) => t < (facts.firstFaultMs ?? Infinity));
  const asked = scenario.testExpects;
  if (hasWritten && asked && askedBy?.every((key) => !asked.includes(key)))
    return finding.verdict !== 'fail' || finding.isMereDelay === true;
  const earlier = others.flatMap(({ name }) => findDefinition(name) ?? []);
  // Without evidence, nothing was measured at all.
  return finding.verdict === 'inconclusive' && finding.evidence.length > 0 && isHarmless?.(analysis, earlier) === true;
}

/** The run stops waiting once its verdict is certain, so what it had waited for might still have come. */
function findCutShort({ waitsFor = [] }: CheckDefinition, finding: Finding, { facts }: Analysis): Doubt[] {
  // A limit that is over stays missed, however long the run waits.
  if (finding.verdict === 'pass' || finding.isCertain || finding.excessMs !== undefined) return [];
  const isCutShort = vainWaits(facts, waitsFor).some((wait) => wait.isCutShort);
  return isCutShort ? [{ kind: 'abort', reason: CUT_SHORT }] : [];
}
