import type { Check, Verdict } from '../checks/result.js';
import { hasFailedOnBusyMachine } from '../checks/turning-doubts.js';

interface Judged {
  verdict: Verdict;
  checks: readonly Check[];
}

type BugOutcome = 'reproduced' | 'onBusyMachine' | 'passed' | 'unclear';

/**
 * Whether a run shows the bug. A failure in another check proves nothing about it. One that a busy machine may explain
 * is told apart: it needs runs on another release as a control.
 */
export function outcomeOf({ verdict, checks }: Judged, { fails }: { fails: readonly string[] }): BugOutcome {
  if (verdict === 'pass') return 'passed';
  const own = checks.filter(({ name }) => fails.includes(name));
  if (own.some((check) => check.verdict === 'fail')) return 'reproduced';
  return own.some(hasFailedOnBusyMachine) ? 'onBusyMachine' : 'unclear';
}

/** Whether a run failed, in a check that the scenario's bug turns red if it names one; null: it could not tell. */
export function hasFailed(result: Judged, bug?: { fails: readonly string[] }) {
  // A cluster that did not form was not put to the test.
  const names = result.checks.map(({ name }) => name).filter((name) => name !== 'cluster-forms');
  const outcome = outcomeOf(result, bug ?? { fails: names });
  return outcome === 'unclear' || outcome === 'onBusyMachine' ? null : outcome === 'reproduced';
}
