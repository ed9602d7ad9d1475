import { faultOf } from '../faults/registry.js';
import type { Scenario } from './schema.js';
import { actionSteps, isFault, singleSteps } from './steps.js';

/** The stack with the add-ons that the steps need and that it does not mention. A user's project stays as it is. */
export function withImpliedAddOns({ stack, steps }: Pick<Scenario, 'stack' | 'steps'>): Scenario['stack'] {
  if (stack.project) return stack;
  const ofFaults = singleSteps(steps)
    .filter(isFault)
    .map(({ step }) => faultOf(step).addOns);
  const ofActions = actionSteps(steps).map(({ action }) => action.addOns);
  return [...ofFaults, ...ofActions].reduce<Scenario['stack']>((known, addOns) => ({ ...addOns, ...known }), stack);
}
