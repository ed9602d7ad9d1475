import { faultOf } from '../faults/registry.js';
import type { Scenario } from './schema.js';
import { isFault, singleSteps } from './steps.js';

/** The stack with the add-ons that the faults need and that it does not mention. A user's project stays as it is. */
export function withImpliedAddOns({ stack, steps }: Pick<Scenario, 'stack' | 'steps'>): Scenario['stack'] {
  if (stack.project) return stack;
  const faults = singleSteps(steps).filter(isFault);
  return faults.reduce((known, { step }) => ({ ...faultOf(step).addOns, ...known }), stack);
}
