import { Comparison } from '../../../core/comparison.js';
import { allowOtherLeader, LOSS_BY_MODE, type Bounds, type Expect, type Replacement } from './limit.js';
import type { Scenario } from '../../../scenario/file/schema.js';

/** What a built-in scenario shows on our own stack, and what is left of that when the user asks the question. */

export const ANY_RETURN = { means: 'any', within: '10min' } as const;

/** Whether the limit is met only if some harm occurs. */
function isDemand(bound: unknown): boolean {
  return bound instanceof Comparison && !bound.holds(0);
}

/** A scenario may demand a harm, to prove that our stack shows it. A cluster that does better has not failed. */
export function dropDemandedHarm(scenario: Scenario): Replacement {
  const { expect } = scenario;
  const { writeOutage, readOutage, lostWrites, rejoin, clients } = expect;
  const bounds: Bounds = {};
  for (const key of ['staleReads', 'misroutes', 'readsOnPrimary', 'twoHolders', 'failedWrites'] as const)
    if (isDemand(expect[key])) bounds[key] = undefined;
  for (const key of ['subscriber', 'archive'] as const)
    if (Object.values(expect[key] ?? {}).some(isDemand)) bounds[key] = undefined;
  if (isDemand(readOutage)) bounds.readOutage = 'any';
  if (isDemand(lostWrites instanceof Comparison ? lostWrites : lostWrites.async)) bounds.lostWrites = LOSS_BY_MODE;
  if (isDemand(writeOutage)) bounds.writeOutage = 'any';
  // The outage may be that of a failover which only our own settings prevent.
  const demandsOutage = isDemand(writeOutage) || expect.readOnly === 'everywhere';
  if (demandsOutage && expect.leader === 'stays') Object.assign(bounds, allowOtherLeader(scenario));
  if (rejoin === 'never' || (typeof rejoin === 'object' && rejoin.notBefore)) bounds.rejoin = ANY_RETURN;
  if (Object.values(clients ?? {}).some(isShownToFail)) bounds.clients = excuseClients(expect);
  return { bounds, origin: 'prediction', why: 'Your cluster need not show the harm that ours does' };
}

/** Counts and names that were written for our stack say nothing about another. predictions.ts replaces the times. */
export function dropOurFigures(expect: Expect): Replacement {
  const bounds: Bounds = { winner: undefined, watchdogResets: undefined, bootstrap: undefined };
  for (const key of ['misroutes', 'readsOnPrimary'] as const)
    if (!isDemand(expect[key]) && expect[key].value > 0) bounds[key] = '>= 0';
  if (expect.clients) bounds.clients = excuseClients(expect);
  return { bounds, origin: 'prediction', why: 'The figures of the scenario were written for our test cluster' };
}

function isShownToFail({ recovers, outage }: NonNullable<Expect['clients']>[string]): boolean {
  return recovers === false || isDemand(outage);
}

/** Some drivers of a scenario lack their timeouts on purpose. Only the others have to recover. */
function excuseClients({ clients = {} }: Expect): Bounds['clients'] {
  const excused = Object.entries(clients).filter(([, one]) => isShownToFail(one) || one.recovers === 'any');
  return Object.fromEntries(excused.map(([name]) => [name, { recovers: 'any' as const }]));
}
