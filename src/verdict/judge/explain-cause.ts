import type { Analysis } from './analysis.js';
import { expectedOut } from './checks/convergence.js';
import type { BugOfRun } from './cluster/known-bugs.js';
import { lacksStandby, NO_STANDBY } from './outage/no-standby.js';
import { quoteErrors } from './rejoin/quote-errors.js';
import type { Check } from './run-result.js';
import { tellingCheck } from './verdict.js';
import { sentence } from './checks/check.js';
import { writeOutage } from './checks/write-outage.js';

/** The sentences that follow the cause of a failed run: what its check has not said of errors, strict mode and bugs. */
export function explainCause(analysis: Analysis, checks: readonly Check[], bugs: readonly BugOfRun[]): string[] {
  const failed = tellingCheck('fail', checks);
  if (!failed && !checks.some(({ failedOnBusyMachine }) => failedOnBusyMachine)) return [];
  const { evidence = [] } = failed ?? tellingCheck('inconclusive', checks) ?? {};
  const excused = lacksStandby(analysis) ? null : expectedOut(analysis);
  const proven = bugs.filter(({ isShown, mayExplain }) => isShown && failed && mayExplain.includes(failed.name));
  return [
    ...quoteErrors(analysis.nodeErrors.filter(({ node, event }) => node !== excused && !evidence.includes(event))),
    ...(lacksStandby(analysis) && failed?.name !== writeOutage.name ? [sentence(NO_STANDBY)] : []),
    ...proven.map(({ id }) => `That is the known bug ${id}.`),
  ];
}
