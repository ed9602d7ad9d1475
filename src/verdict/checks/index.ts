import type { LimitRule } from './limits/limit.js';
import type { Check } from './result.js';
import { amcheck } from './kinds/amcheck.js';
import { answers } from './kinds/answers.js';
import { assertions } from './kinds/assertions.js';
import { baseline } from './kinds/baseline.js';
import { bootstrap } from './kinds/bootstrap.js';
import type { CheckDefinition, CheckTag } from './check.js';
import { clients } from './kinds/clients.js';
import { clusterForms } from './kinds/cluster-forms.js';
import { configuration } from './kinds/configuration.js';
import { hungSessions } from './kinds/hung-sessions.js';
import { neverAnswered } from './kinds/never-answered.js';
import { readersLeave } from './kinds/readers-leave.js';
import { convergence } from './kinds/convergence.js';
import { duplicatedWrites } from './kinds/duplicated-writes.js';
import { failedWrites } from './kinds/failed-writes.js';
import { faultEffective } from './kinds/fault-effective.js';
import { harnessHealth } from './kinds/harness-health.js';
import { harnessLoad } from './kinds/harness-load.js';
import { leader } from './kinds/leader.js';
import { lostWrites } from './kinds/lost-writes.js';
import { machine } from './kinds/machine.js';
import { misroutes } from './kinds/misroutes.js';
import { nothingLeftBehind } from './kinds/nothing-left-behind.js';
import { observation } from './kinds/observation.js';
import { readOnly } from './kinds/read-only.js';
import { readOutage } from './kinds/read-outage.js';
import { readRouting } from './kinds/read-routing.js';
import { rejoin } from './kinds/rewind.js';
import { routes } from './kinds/routes.js';
import { routedSplitBrain } from './kinds/routed-split-brain.js';
import { staleReads } from './kinds/stale-reads.js';
import { staleWrites } from './kinds/split-brain.js';
import { steps } from './kinds/steps.js';
import { subscriber } from './kinds/subscriber.js';
import { timeline } from './kinds/timeline.js';
import { twoHolders } from './kinds/two-holders.js';
import { unexpectedWrites } from './kinds/unexpected-writes.js';
import { writeOutage } from './kinds/failover-time.js';
import { archive } from './kinds/archive.js';
import { watchdogResets } from './kinds/watchdog-resets.js';
import { archiving } from './kinds/archiving.js';
import type { Subject } from '../model/limit.js';

/**
 * All checks in the order of the report: what the scenario asks, what must always hold, whether the run was able to
 * tell. `machine` is last: it judges the results of the others.
 */
export const CHECKS = [
  assertions,
  writeOutage,
  hungSessions,
  neverAnswered,
  failedWrites,
  clients,
  readOutage,
  staleReads,
  readersLeave,
  lostWrites,
  staleWrites,
  routedSplitBrain,
  misroutes,
  readOnly,
  leader,
  timeline,
  rejoin,
  watchdogResets,
  configuration,
  clusterForms,
  bootstrap,
  answers,
  steps,
  duplicatedWrites,
  unexpectedWrites,
  amcheck,
  subscriber,
  archive,
  archiving,
  readRouting,
  twoHolders,
  convergence,
  nothingLeftBehind,
  baseline,
  faultEffective,
  observation,
  harnessHealth,
  harnessLoad,
  routes,
  machine,
] as const;

/** `Check.name` stays a string, since a stored run of another release may have other checks. */
export type CheckName = (typeof CHECKS)[number]['name'];

type KeysOf<Definition> = Definition extends CheckDefinition<string, infer Key> ? Key : never;
/** These keys of `expect` are settings for several checks, and no limits. */
type Settings = 'knownHazards' | 'beforeHeal' | 'worstCase' | 'excusedBugs';
type Unclaimed = Exclude<Subject, KeysOf<(typeof CHECKS)[number]> | Settings>;

/** The compiler names here each key of `expect` that is in no check's `limits`. */
export const LIMIT_RULES: readonly [Subject, LimitRule][] = CHECKS.flatMap(
  ({ limits = {} }) => Object.entries(limits) as [Subject, LimitRule][],
) satisfies [Unclaimed] extends [never] ? unknown : { missingInLimitsOfCheck: Unclaimed };

const BY_NAME = new Map<string, CheckDefinition>(CHECKS.map((definition) => [definition.name, definition]));

/** Undefined for a check that only another release has. */
export function findDefinition(name: string): CheckDefinition | undefined {
  return BY_NAME.get(name);
}

/** Whether the check with that name has one of the tags. */
export function hasTag(name: string, ...tags: CheckTag[]): boolean {
  return findDefinition(name)?.tags?.some((tag) => tags.includes(tag)) ?? false;
}

/** Returns the name of a check's row. A check of another release is named by its words. */
export function nameCheck(name: string): string {
  return findDefinition(name)?.label ?? name.replaceAll('-', ' ');
}

/** The result of one check, if the run has it. */
export function findCheck(checks: readonly Check[], name: CheckName): Check | undefined {
  return checks.find((check) => check.name === name);
}
