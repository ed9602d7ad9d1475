import type { LimitRule, Subject } from '../limits/limit.js';
import type { Check } from '../run-result.js';
import { answers } from './answers.js';
import { assertions } from './assertions.js';
import { baseline } from './baseline.js';
import { bootstrap } from './bootstrap.js';
import type { CheckDefinition, CheckTag } from './check.js';
import { clients } from './clients.js';
import { clusterForms } from './cluster-forms.js';
import { configuration } from './configuration.js';
import { hungSessions } from './hung-sessions.js';
import { neverAnswered } from './never-answered.js';
import { oldLeader } from './old-leader.js';
import { readersLeave } from './readers-leave.js';
import { takeover } from './takeover.js';
import { writesReturn } from './writes-return.js';
import { convergence } from './convergence.js';
import { duplicatedWrites } from './duplicated-writes.js';
import { failedWrites } from './failed-writes.js';
import { faultEffective } from './fault-effective.js';
import { harnessHealth } from './harness-health.js';
import { harnessLoad } from './harness-load.js';
import { leader } from './leader.js';
import { lostWrites } from './lost-writes.js';
import { machine } from './machine.js';
import { misroutes } from './misroutes.js';
import { nothingLeftBehind } from './nothing-left-behind.js';
import { observation } from './observation.js';
import { readOnly } from './read-only.js';
import { readOutage } from './read-outage.js';
import { readRouting } from './read-routing.js';
import { rejoin } from './rejoin.js';
import { routes } from './routes.js';
import { routedSplitBrain } from './routed-split-brain.js';
import { staleReads } from './stale-reads.js';
import { staleWrites } from './stale-writes.js';
import { steps } from './steps.js';
import { subscriber } from './subscriber.js';
import { timeline } from './timeline.js';
import { timings } from './timings.js';
import { twoHolders } from './two-holders.js';
import { unexpectedWrites } from './unexpected-writes.js';
import { writeOutage } from './write-outage.js';
import { archive } from './archive.js';
import { watchdogResets } from './watchdog-resets.js';
import { archiving } from './archiving.js';

/**
 * All checks in the order of the report: what the scenario asks, what must always hold, whether the run was able to
 * tell. `machine` is last: it judges the results of the others.
 */
export const CHECKS = [
  assertions,
  writeOutage,
  writesReturn,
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
  takeover,
  timeline,
  rejoin,
  oldLeader,
  watchdogResets,
  configuration,
  clusterForms,
  bootstrap,
  answers,
  steps,
  duplicatedWrites,
  unexpectedWrites,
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
  timings,
  harnessHealth,
  harnessLoad,
  routes,
  machine,
] as const;

/** `Check.name` stays a string, since a stored run of another release may have other checks. */
export type CheckName = (typeof CHECKS)[number]['name'];

type KeysOf<Definition> = Definition extends CheckDefinition<string, infer Key> ? Key : never;
/** These keys of `expect` are settings for several checks, and no limits. */
type Settings = 'drill' | 'knownHazards';
type Unclaimed = Exclude<Subject, KeysOf<(typeof CHECKS)[number]> | Settings>;

/** The compiler names here each key of `expect` that is in no check's `limits`. */
export const LIMIT_RULES: readonly [Subject, LimitRule][] = CHECKS.flatMap(
  ({ limits = {} }) => Object.entries(limits) as [Subject, LimitRule][],
) satisfies [Unclaimed] extends [never] ? unknown : { missingInLimitsOfCheck: Unclaimed };

/** Undefined for a check that only another release has. */
export function findDefinition(name: string): CheckDefinition | undefined {
  return CHECKS.find((definition) => definition.name === name);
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
