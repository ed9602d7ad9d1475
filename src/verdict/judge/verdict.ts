import { endedNodeIn, firstLine } from '../../core/errors.js';
import type { Aborted } from '../../history/events.js';
import { sentence } from './checks/check.js';
import type { Check, Verdict } from './run-result.js';

/**
 * The verdict of a run: fail if any check fails, else inconclusive if any is (Jepsen's merge-valid, with unknown
 * between). An aborted run judges nothing: what the run did not do would look like what the cluster did not do.
 */
export function mergeVerdicts(checks: readonly Check[], aborted: Aborted | null): Verdict {
  if (aborted) return aborted.reason === 'interrupted' ? 'inconclusive' : aborted.reason;
  if (checks.some((check) => check.verdict === 'fail')) return 'fail';
  return checks.length === 0 || checks.some(isDoubt) ? 'inconclusive' : 'pass';
}

/** Whether the check leaves the run undecided. A note does not (notes.ts). */
export function isDoubt({ verdict, isNote }: Check): boolean {
  return verdict === 'inconclusive' && !isNote;
}

/**
 * The order in which failed checks explain a failed run: the worst come first, and those that other failures follow
 * from. Each check is here or in DOUBTFUL.
 */
const TELLING = [
  'assertions',
  'cluster-forms',
  'stale-writes',
  'routed-split-brain',
  'lost-writes',
  'subscriber',
  'archive',
  'archiving',
  'two-holders',
  'misroutes',
  'unexpected-writes',
  'duplicated-writes',
  'steps',
  'answers',
  'watchdog-resets',
  'leader',
  'takeover',
  'write-outage',
  'writes-return',
  'routes',
  'clients',
  'hung-sessions',
  'never-answered',
  'failed-writes',
  'read-only',
  'timeline',
  'bootstrap',
  'rejoin',
  'old-leader',
  'convergence',
  'read-outage',
  'stale-reads',
  'readers-leave',
  'read-routing',
  'nothing-left-behind',
];
/** Checks of the measurement itself: where one of them is inconclusive, a campaign does not use the run's times. */
export const MEASUREMENT_CHECKS = [
  'fault-effective',
  'baseline',
  'harness-health',
  'harness-load',
  'observation',
  'timings',
];
/** The order in which checks explain an inconclusive run: those that others follow from come first. */
const DOUBTFUL = ['machine', ...MEASUREMENT_CHECKS];

/** The check that best explains that verdict. */
export function tellingCheck(verdict: 'fail' | 'inconclusive', checks: readonly Check[]): Check | undefined {
  const order = verdict === 'fail' ? TELLING : DOUBTFUL;
  const rank = (check: Check): number => (order.includes(check.name) ? order.indexOf(check.name) : order.length);
  return checks.filter((check) => check.verdict === verdict && !check.isNote).sort((a, b) => rank(a) - rank(b))[0];
}

/** Why the verdict is no pass, in short; null for a pass. Log lines that an error brings along are left out. */
export function causeOf(verdict: Verdict, checks: readonly Check[], aborted: Aborted | null): string | null {
  if (aborted) return sentence(endedNodeIn(aborted.message) ?? firstLine(aborted.message));
  if (verdict !== 'fail' && verdict !== 'inconclusive') return null;
  const worst = tellingCheck(verdict, checks);
  if (!worst) return verdict === 'inconclusive' ? 'There was nothing to judge.' : null;
  if (verdict === 'fail' && worst.reason?.endsWith('.')) return worst.reason;
  return sentence(worst.reason ?? `${worst.name}: expected ${worst.expected}, measured ${worst.measured}`);
}
