import type { Issue, StackContext } from './checks/issue.js';
import { configureIssues } from './checks/configure.js';
import { namedLeaderIssues } from './checks/named-leaders.js';
import { expectationIssues } from './checks/expectations.js';
import { freeSettingComplaints } from './checks/pass-through-settings.js';
import { replicationIssues } from './checks/replication.js';
import { findRepeatIssues } from './checks/repeats.js';
import { findLengthIssues } from './checks/length.js';
import { routeIssues } from './checks/routes.js';
import { sequenceIssues } from './checks/sequence.js';
import { settingIssues } from './checks/setting-issues.js';
import { targetIssues } from './checks/targets.js';
import { waitIssues } from './checks/waits.js';
import type { Scenario } from './schema.js';
import { withStepTargets } from './steps.js';
import { siteIssues } from './checks/sites.js';
import { archiveIssues } from './checks/archive.js';
import { watchdogIssues } from './checks/watchdog.js';
import { clientIssues } from './checks/clients.js';
import { addOnIssues } from './checks/add-ons.js';

export type { Issue, StackContext } from './checks/issue.js';

/** Everything in a well-formed scenario that makes no sense on its stack. Empty when the scenario can be run. */
export function checkScenario(scenario: Scenario, context: StackContext): Issue[] {
  const resolved = withStepTargets(scenario);
  const issues = [
    ...routeIssues(scenario, context),
    ...clientIssues(scenario, context),
    ...replicationIssues(scenario, context),
    ...settingIssues(scenario, context),
    ...freeSettingComplaints(scenario, context),
    ...addOnIssues(scenario),
    ...watchdogIssues(scenario, context),
    ...archiveIssues(scenario),
    ...(context.awaitsCluster ? [] : listNodeIssues(scenario, context)),
    ...sequenceIssues(scenario, context),
    ...findRepeatIssues(scenario),
    ...findLengthIssues(scenario),
    ...siteIssues(resolved, context),
    ...configureIssues(scenario, context),
    ...waitIssues(resolved, context),
    ...expectationIssues(resolved, context),
  ];
  // The targets of a list are checked one by one, and may all have the same issue.
  return [...new Map(issues.map((issue) => [JSON.stringify(issue), issue])).values()];
}

/** The issues that depend on which nodes a cluster has. */
export function listNodeIssues(scenario: Scenario, context: StackContext): Issue[] {
  return [...targetIssues(withStepTargets(scenario), context), ...namedLeaderIssues(scenario, context)];
}
