import type { Analysis } from '../analysis.js';
import { isErrorBeyondLoad } from '../harness/beyond-load.js';
import { couldNotKeepUp, isBusyFor, wasBusyAround } from '../harness/machine.js';
import type { Check } from '../run-result.js';
import { vainWaits } from '../events/waits.js';
import type { CheckDefinition } from './check.js';

/**
 * Makes a failure inconclusive where something other than the cluster may have caused it. What was measured stays as it
 * was, and a pass stays a pass.
 */
export function explainFailure(check: Check, analysis: Analysis, definition: CheckDefinition): Check {
  const { waitsFor = [], during, endless } = definition;
  const { facts } = analysis;
  if (check.verdict === 'pass') return check;
  const found = check.reason ?? `measured ${check.measured}`;
  if (facts.aborted?.reason === 'inconclusive') {
    const why = facts.firstFaultMs === null ? 'no fault was injected' : 'the run was aborted during its faults';
    return inDoubt(check, `${why}; found: ${found}`);
  }
  const machine = { spells: analysis.machine.doubtfulSpells };
  if (machine.spells.length === 0) return check;
  if (check.verdict === 'fail' && isBeyondLoad(definition, analysis)) return check;
  // The pressure before the first fault says nothing of it (machine.ts).
  const waits = vainWaits(facts, waitsFor).filter(({ t }) => t > (facts.firstFaultMs ?? 0));
  if (waits.some(({ fromMs, t }) => !isBusyFor(machine, { fromMs, toMs: t }))) return check;
  const lasting = endless?.(analysis) ?? null;
  if (lasting && !isBusyFor(machine, lasting)) return check;
  const times = (during?.(analysis) ?? []).filter((time) => time !== null);
  if (times.length > 0 && !times.some((time) => wasBusyAround(machine, time))) return check;
  const failed = check.verdict === 'fail' ? { failedOnBusyMachine: true as const } : {};
  return {
    ...inDoubt(check, `${couldNotKeepUp(analysis.machine)}; found: ${found}`),
    explainedByMachine: true,
    ...failed,
  };
}

function isBeyondLoad({ quotes, isBeyondLoad: isProof }: CheckDefinition, analysis: Analysis): boolean {
  const errors = analysis.nodeErrors.filter((error) => quotes?.(error, analysis));
  return errors.some((error) => isErrorBeyondLoad(error, analysis)) || (isProof?.(analysis) ?? false);
}

/** A check that is inconclusive already keeps its own reason. */
function inDoubt(check: Check, reason: string): Check {
  return check.verdict === 'fail' ? { ...check, verdict: 'inconclusive', reason } : check;
}
