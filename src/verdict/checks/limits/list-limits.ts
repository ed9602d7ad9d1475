import { z } from 'zod';
import { runsElsewhere } from '../../../cluster/topology/project.js';
import { expectSchema } from '../../../scenario/file/expect-schema.js';
import type { Adaptation, Scenario } from '../../../scenario/file/schema.js';
import type { Facts } from '../../measure/events/facts.js';
import { LIMIT_RULES } from '../index.js';
import { isDemand, type Bounds, type LimitRule, type Replacement } from './limit.js';
import { listOptionLimits } from './objectives.js';
import { listAllDepartures } from './predictions.js';
import { isAskedByLimit, type Expect, type Limit, type Origin, type Subject } from '../../model/limit.js';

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
    const limit = { subject, bound: expect[subject], origin };
    return subject === 'writeOutage' && expect.worstCase ? { ...limit, isWorstCase: true } : limit;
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

/** A later replacement overrules an earlier one. */
function listReplacements(scenario: Scenario, facts: Facts): Replacement[] {
  const { expect, stack, isBuiltIn, userOptions } = scenario;
  const onePrimary = {
    bounds: gather((key, { origin }) => origin === 'invariant' && { [key]: undefined }),
    origin: 'invariant',
  } as const;
  if (!isBuiltIn && !isAskedByLimit(scenario)) {
    const isOnHosts = stack.project !== undefined && runsElsewhere(stack.project);
    if (!isOnHosts || expect.staleWrites.holds(0)) return [];
    return [{ ...onePrimary, why: 'On hosts and pods two primaries are never a pass' }];
  }
  const replacements = [dropDemandedHarm(scenario)];
  if (isBuiltIn) replacements.push(dropOurFigures(expect), ...listPredictions(scenario, facts));
  // A bound of our model must not fail a cluster that meets its owner's limit.
  if (isBuiltIn && userOptions?.rtoMs !== undefined)
    replacements.push({ bounds: { writeOutage: 'any' }, origin: 'prediction', why: 'Your RTO limits the outage' });
  replacements.push({ ...onePrimary, why: 'Two primaries are never a pass' });
  return replacements;
}

/** Joins the bounds that the rules of all checks give. */
function gather(ask: (key: Subject, rule: LimitRule) => Bounds | false | undefined): Bounds {
  const bounds: Bounds = {};
  for (const [key, rule] of LIMIT_RULES) Object.assign(bounds, ask(key, rule));
  return bounds;
}

function dropDemandedHarm(scenario: Scenario): Replacement {
  const bounds = gather((key, rule) => {
    if (rule.origin === 'invariant' || rule.demand === 'kept') return false;
    if (rule.demand !== 'dropped') return rule.demand(scenario);
    const bound = scenario.expect[key];
    const parts: unknown[] = Object.values(bound ?? {});
    return [bound, ...parts].some(isDemand) && { [key]: undefined };
  });
  return { bounds, origin: 'prediction', why: 'Your cluster need not show the harm that ours does' };
}

function dropOurFigures(expect: Expect): Replacement {
  const bounds = gather(
    (key, rule) => rule.origin === 'demonstration' && (rule.elsewhere?.(expect) ?? { [key]: undefined }),
  );
  return { bounds, origin: 'prediction', why: 'The figures of the scenario were written for our test cluster' };
}

function listPredictions(scenario: Scenario, facts: Facts): Replacement[] {
  const predicted = LIMIT_RULES.flatMap(
    ([, rule]) => (rule.origin === 'prediction' && rule.predict?.(scenario, facts)) || [],
  );
  const followed = listAllDepartures(scenario, facts).map(({ kind, why }): Replacement => {
    const bounds = gather((_key, rule) => rule.origin === 'prediction' && rule.follow?.(scenario)[kind]);
    return { bounds, origin: 'prediction', why };
  });
  return [...predicted, ...followed];
}

function replace(list: LimitList, { bounds, origin, why }: Replacement): void {
  const changes: string[] = [];
  for (const limit of list.limits.filter(({ subject }) => subject in bounds)) {
    const bound = z.parse(expectSchema.shape[limit.subject], bounds[limit.subject]);
    const [was, now] = [formatBound(limit.bound), formatBound(bound)];
    Object.assign(limit, { bound, origin });
    if (was === now) continue;
    changes.push(`${limit.subject} is ${now} instead of ${was}`);
    if (LIMIT_RULES.some(([key, { setsCourse }]) => key === limit.subject && setsCourse)) list.hasOtherCourse = true;
  }
  if (changes.length === 0) return;
  const same = list.adapted.find((one) => one.why === why);
  if (same) same.what = [same.what, ...changes].join('; ');
  else list.adapted.push({ what: changes.join('; '), why });
}

function formatBound(bound: Limit['bound']): string {
  if (bound === undefined) return 'unchecked';
  return JSON.stringify(bound).replaceAll('"', '').replaceAll(/[:,]/g, '$& ');
}
