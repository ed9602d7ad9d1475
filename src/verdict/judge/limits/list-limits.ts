import { z } from 'zod';
import { runsElsewhere } from '../../../cluster/topology/project.js';
import { expectSchema } from '../../../scenario/file/expect-schema.js';
import type { Adaptation, Scenario } from '../../../scenario/file/schema.js';
import type { Facts } from '../events/facts.js';
import { dropDemandedHarm, dropOurFigures } from './demonstrations.js';
import type { Expect, Limit, Origin, Replacement, Subject } from './limit.js';
import { limitLoss, listOptionLimits } from './objectives.js';
import { followDeparture, listAllDepartures, predictOutage } from './predictions.js';
import { predictRecovery } from './recovery.js';

/** All that a run is held to. */
export interface LimitList {
  limits: Limit[];
  /** Where they differ from the scenario's `expect`, and why. */
  adapted: Adaptation[];
  /** The scenario's advice and hazard were written for another course than these limits expect. */
  hasOtherCourse: boolean;
}

const SUBJECTS = Object.keys(expectSchema.shape) as Subject[];

/** Makes the one list of limits: the invariants, the user's, and those of the scenario that hold on this cluster. */
export function listLimits(scenario: Scenario, facts: Facts): LimitList {
  const list = listWritten(scenario);
  for (const replacement of listReplacements(scenario, facts)) replace(list, replacement);
  addClientLimits(list, scenario);
  const clients = list.limits.find(({ subject }) => subject === 'clients')?.bound as Expect['clients'];
  list.limits.push(...listOptionLimits(scenario, clients));
  return list;
}

/** Returns the limits as the scenario has them, without those of the options. */
export function listWritten(scenario: Scenario): LimitList {
  const { expect, isBuiltIn, hasBuiltInLimit } = scenario;
  let origin: Origin = 'user';
  if (isBuiltIn) origin = 'prediction';
  else if (hasBuiltInLimit || isAskedByLimit(scenario)) origin = 'demonstration';
  const limits = SUBJECTS.map((subject): Limit => {
    if (subject === 'lostWrites' && expect.drill?.rpo)
      return { subject, bound: limitLoss(expect.drill.rpo.ms), origin };
    const limit = { subject, bound: expect[subject], origin };
    return subject === 'writeOutage' && expect.drill?.isRto ? { ...limit, isWorstCase: true } : limit;
  });
  return { limits, adapted: [], hasOtherCourse: false };
}

/** Those of a file of clients are the user's, so they hold on any cluster. */
function addClientLimits({ limits }: LimitList, { clientLimits }: Scenario): void {
  const limit = limits.find(({ subject }) => subject === 'clients');
  if (!limit || !clientLimits) return;
  const bound = { ...(limit.bound as Expect['clients']) };
  for (const [name, own] of Object.entries(clientLimits)) bound[name] = { ...bound[name], ...own };
  Object.assign(limit, { bound, origin: 'user' });
}

/** Whether the user gave a limit to a built-in scenario. A drill has its limits in `expect` already. */
function isAskedByLimit({ isWorstCase, expect }: Scenario): boolean {
  return isWorstCase === true && expect.drill === undefined;
}

/** A later replacement overrules an earlier one. */
function listReplacements(scenario: Scenario, facts: Facts): Replacement[] {
  const { expect, stack, isBuiltIn, userOptions } = scenario;
  const onePrimary = { bounds: { staleWrites: 0, routedStaleWrites: undefined }, origin: 'invariant' } as const;
  if (!isBuiltIn && !isAskedByLimit(scenario)) {
    const isOnHosts = stack.project !== undefined && runsElsewhere(stack.project);
    if (!isOnHosts || expect.staleWrites.holds(0)) return [];
    return [{ ...onePrimary, why: 'On hosts and pods two primaries are never a pass' }];
  }
  const replacements = [dropDemandedHarm(scenario)];
  if (isBuiltIn) {
    replacements.push(dropOurFigures(expect), ...predictRecovery(scenario, facts), ...predictOutage(scenario, facts));
    replacements.push(...listAllDepartures(scenario, facts).map((one) => followDeparture(one, scenario)));
  }
  // As in an audit. A bound of our model must not fail a cluster that meets its owner's limit.
  if (isBuiltIn && userOptions?.rtoMs !== undefined)
    replacements.push({ bounds: { writeOutage: 'any' }, origin: 'prediction', why: 'Your RTO limits the outage' });
  replacements.push({ ...onePrimary, why: 'Two primaries are never a pass' });
  return replacements;
}

/** These decide whether the advice and the hazard of a scenario still fit. */
const OF_COURSE: readonly Subject[] = ['leader', 'staleWrites', 'misroutes', 'twoHolders', 'subscriber', 'archive'];

function replace(list: LimitList, { bounds, origin, why }: Replacement): void {
  const changes: string[] = [];
  for (const limit of list.limits.filter(({ subject }) => subject in bounds)) {
    const bound = z.parse(expectSchema.shape[limit.subject], bounds[limit.subject]);
    const [was, now] = [formatBound(limit.bound), formatBound(bound)];
    Object.assign(limit, { bound, origin });
    if (was === now) continue;
    changes.push(`${limit.subject} is ${now} instead of ${was}`);
    if (OF_COURSE.includes(limit.subject)) list.hasOtherCourse = true;
  }
  if (changes.length === 0) return;
  const last = list.adapted.at(-1);
  if (last?.why === why) last.what = [last.what, ...changes].join('; ');
  else list.adapted.push({ what: changes.join('; '), why });
}

function formatBound(bound: Limit['bound']): string {
  if (bound === undefined) return 'unchecked';
  return JSON.stringify(bound).replaceAll('"', '').replaceAll(/[:,]/g, '$& ');
}
