import type { Analysis } from './analysis.js';
import { blindReason, type CheckDefinition, type Finding } from './checks/check.js';
import { lapsedOf } from './events/lapses.js';
import { vainWaits } from './events/waits.js';
import { overlapMs } from './outage/outage.js';
import { isErrorBeyondLoad, listUnforcedLossesMs } from './harness/beyond-load.js';
import { couldNotKeepUp, isBusyFor } from './harness/machine.js';
import { isCutShort } from './outage/downtime.js';
import type { Check, Doubt, Interval } from './run-result.js';
import { findDefinition } from './checks/index.js';
import { listTwinDoubts } from './cluster/files-say.js';

/** What a busy machine has delayed may show this much later. */
const AFTERMATH_MS = 5000;

/** All that speaks against taking a finding for the cluster's own doing. verdict.ts weighs it. */
export function listDoubts(definition: CheckDefinition, finding: Finding, analysis: Analysis): Doubt[] {
  const { machineCanExplain: canExplain } = definition;
  const ofTwin = listTwinDoubts(definition.name, finding, analysis);
  const own = [...(finding.doubts ?? []), ...findUnseen(definition, finding, analysis), ...ofTwin];
  if (finding.verdict === 'pass' && own.length === 0) return [];
  const isOpenToLoad = typeof canExplain === 'function' ? canExplain(analysis) : canExplain;

  const { aborted, firstFaultMs } = analysis.facts;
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

  const load = isOpenToLoad ? findLoadDoubt(definition, finding, analysis) : null;
  return load ? [...own, load] : own;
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

/** How much of a finding a busy machine can have caused; null: nothing. */
function findLoadDoubt(definition: CheckDefinition, finding: Finding, analysis: Analysis): Doubt | null {
  const { waitsFor = [], during, endless } = definition;
  const { facts, machine } = analysis;
  const spells = machine.doubtfulSpells;
  if (spells.length === 0 || (finding.verdict === 'fail' && isBeyondLoad(definition, analysis))) return null;

  // The pressure before the first fault says nothing of it (machine.ts).
  const waits = vainWaits(facts, waitsFor).filter(({ t }) => t > (facts.firstFaultMs ?? 0));
  const unended = [...waits.map(({ fromMs, t }) => ({ fromMs, toMs: t })), endless?.(analysis)];
  if (unended.some((time) => time && !isBusyFor({ spells }, time))) return null;

  const doubt: Doubt = { kind: 'load', reason: couldNotKeepUp(machine) };
  const times = (during?.(analysis) ?? []).filter((time) => time !== null);
  if (times.length === 0 || mayHaveCostKey(analysis, times)) return doubt;
  const widened = times.map(({ fromMs, toMs }) => ({ fromMs: fromMs - AFTERMATH_MS, toMs }));
  const near = spells.filter((spell) => widened.some((time) => overlapMs(spell, time) > 0));
  if (near.length === 0) return null;
  const whole = widened.reduce((a, b) => ({ fromMs: Math.min(a.fromMs, b.fromMs), toMs: Math.max(a.toMs, b.toMs) }));
  const explainsMs = near.reduce((sum, spell) => sum + overlapMs(spell, whole) + measureRiseMs(analysis, spell), 0);
  return { ...doubt, explainsMs };
}

function isBeyondLoad({ quotes, isBeyondLoad: isProof }: CheckDefinition, analysis: Analysis): boolean {
  const errors = analysis.nodeErrors.filter((error) => quotes?.(error, analysis));
  return errors.some((error) => isErrorBeyondLoad(error, analysis)) || (isProof?.(analysis) ?? false);
}

/** Whether load can have set off a failover or a demotion in those times. Either costs far more than the spell lasted. */
function mayHaveCostKey(analysis: Analysis, times: readonly Interval[]): boolean {
  const { facts, machine } = analysis;
  const ttlMs = facts.config?.patroni.ttlMs ?? Infinity;
  return listUnforcedLossesMs(analysis)
    .filter((ms) => times.some(({ fromMs, toMs }) => ms > fromMs - AFTERMATH_MS && ms <= toMs))
    .some((ms) => machine.doubtfulSpells.some((spell) => spell.fromMs < ms && spell.toMs > ms - ttlMs));
}

/** How long HAProxy needs to take back a sound server whose checks timed out in that spell; 0 if there was none. */
function measureRiseMs({ facts, injections }: Analysis, { fromMs, toMs }: Interval): number {
  const { interMs = 0, rwRise = 0, roRise = 0 } = facts.config?.haproxy ?? {};
  const wasDropped = facts.proxyServers
    .filter(({ up, detail, t }) => !up && detail.includes('TOUT') && t > fromMs && t < toMs + AFTERMATH_MS)
    .some(({ server }) => injections.every(({ node }) => node !== server));
  return wasDropped ? interMs * Math.max(rwRise, roRise) : 0;
}
