import { formatDuration } from '../../core/units.js';
import type { Analysis } from './analysis.js';
import { upperBound } from './checks/write-outage.js';
import { orElse } from './or-else.js';
import { worstBreach } from './outage/promised-outage.js';
import { outageBounds } from './outage/write-outage.js';
import type { Check } from './run-result.js';

/** These checks fail by something that was seen. Any other may fail by what the run had no time to see. */
const PROVING = [
  'lost-writes',
  'stale-writes',
  'routed-split-brain',
  'misroutes',
  'duplicated-writes',
  'unexpected-writes',
  'nothing-left-behind',
];

/** Makes a failure inconclusive if an interruption of the run may have caused it. */
export function discountInterruption(check: Check, analysis: Analysis): Check {
  const { aborted } = analysis.facts;
  if (aborted?.reason !== 'interrupted' || check.verdict === 'pass') return check;
  const { name, verdict, expected, measured, evidence } = check;
  if (PROVING.includes(name) && !expectsHarm(check, analysis)) return check;
  const downMs =
    name === 'write-outage' && verdict === 'fail' ? orElse(() => measureProvenOutage(analysis, aborted.t), null) : null;
  if (downMs === null)
    return { name, verdict: 'inconclusive', expected, measured, evidence, reason: 'the run was interrupted' };
  const length = `at least ${formatDuration(downMs)}`;
  return { ...check, measured: length, reason: `Writes were down for ${length} before the interruption.` };
}

/** The harm that a run had proven when the machine made it give up. */
export function listProvenHarm(analysis: Analysis, checks: readonly Check[]): Check[] {
  if (analysis.facts.aborted?.reason !== 'inconclusive') return [];
  // The clean-up of such a run may have been too slow.
  const proofs = checks.filter(({ name }) => PROVING.includes(name) && name !== 'nothing-left-behind');
  return proofs.filter(
    (check) => check.verdict === 'fail' && check.evidence.length > 0 && !expectsHarm(check, analysis),
  );
}

/** The least that the longest write outage had lasted by `untilMs`; null if that was still within its limit. */
function measureProvenOutage(analysis: Analysis, untilMs: number): number | null {
  const { facts, outage, harness, scenario } = analysis;
  const breach = scenario.expect.writeOutage === 'promised' ? worstBreach(analysis) : undefined;
  const limitMs = scenario.expect.writeOutage === 'none' ? 0 : (breach?.limitMs ?? upperBound(analysis));
  const lengthsMs = breach
    ? [Math.min(breach.toMs, untilMs) - breach.fromMs]
    : outage.all.map((one) => outageBounds(facts, { ...one, toMs: Math.min(one.toMs, untilMs) }).minMs);
  const downMs = Math.max(0, ...lengthsMs);
  return limitMs !== null && downMs - harness.maxLoopDelayMs > limitMs ? downMs : null;
}

/** A scenario that shows a hazard fails by too little harm, which might still have come. */
function expectsHarm({ name }: Check, { scenario: { expect } }: Analysis): boolean {
  const limit = {
    'stale-writes': expect.staleWrites,
    'routed-split-brain': expect.routedStaleWrites,
    misroutes: expect.misroutes,
  }[name];
  return limit !== undefined && !limit.holds(0);
}
