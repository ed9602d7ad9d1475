import type { Scenario } from '../../scenario/file/schema.js';
import type { Analysis } from './analysis.js';
import { findLowerBoundMs } from './checks/write-outage.js';
import type { ObserverKind } from './events/observation.js';
import type { Check } from './run-result.js';

/** A check that depends on one of these observers says so in `needs`, and is itself in doubt if that was blind. */
const DECLARED_OBSERVERS: readonly ObserverKind[] = ['dcs', 'proxy', 'probe'];

/** For the checks of the measurement: whether their doubt can turn no result of this run. */
const IS_HARMLESS: Readonly<Record<string, (analysis: Analysis) => boolean>> = {
  observation: ({ blindness }) => blindness.every(({ kind }) => DECLARED_OBSERVERS.includes(kind)),
  // The checks of outages and of stale writes allow for lateness themselves.
  'harness-health': ({ scenario }) => scenario.expect.failedWrites === undefined,
  // Too many connections can only lengthen an outage.
  'harness-load': (analysis) => findLowerBoundMs(analysis) === 0,
};

/**
 * The checks that an application's test needs only if it has one of these keys in `expect`. All others are about the
 * safety of the data, or about whether the test did what it says.
 */
const ASKED_BY: Readonly<Record<string, readonly (keyof Scenario['expect'])[]>> = {
  'write-outage': ['writeOutage'],
  'read-outage': ['readOutage'],
  'read-routing': ['readsOnPrimary'],
  misroutes: ['misroutes'],
  'two-holders': ['twoHolders'],
  leader: ['leader', 'winner'],
  timeline: ['timeline'],
  convergence: [],
  routes: [],
  baseline: [],
  // The application's own sessions count too.
  'harness-load': [],
  'nothing-left-behind': [],
};

/** Makes an inconclusive check a note if its doubt can turn no result. A failure always stays one. */
export function limitDoubt(check: Check, analysis: Analysis): Check {
  if (check.verdict !== 'inconclusive' || analysis.facts.aborted) return check;
  // Without evidence, nothing was measured at all.
  const isHarmless = check.evidence.length > 0 && IS_HARMLESS[check.name]?.(analysis) === true;
  if (!isHarmless && !isBesideTheTest(check, analysis)) return check;
  const { name, verdict, expected, measured, evidence, reason = name } = check;
  const note = `a note, on which the verdict does not depend: ${reason}`;
  return { name, verdict, expected, measured, evidence, reason: note, isNote: true };
}

function isBesideTheTest({ name }: Check, { scenario: { testExpects }, facts }: Analysis): boolean {
  // Without a write before the fault, none could have been lost.
  const hasWritten = facts.acks.some(({ t }) => t < (facts.firstFaultMs ?? Infinity));
  if (!testExpects || !hasWritten) return false;
  return ASKED_BY[name]?.every((key) => !testExpects.includes(key)) ?? false;
}
