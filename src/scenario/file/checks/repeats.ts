import { traitsOf } from '../../faults/registry.js';
import type { Scenario } from '../schema.js';
import { isFault, singleSteps, type NumberedFault } from '../steps.js';
import type { Issue } from './issue.js';

/** Faults with `repeat` that cannot be repeated, or whose result would mean nothing. */
export function findRepeatIssues(scenario: Scenario): Issue[] {
  const faults = singleSteps(scenario.steps).filter(isFault);
  return faults.flatMap((fault) => {
    const message = fault.step.repeat && explainRefusal(fault, faults.length, scenario);
    return message ? [{ path: [...fault.path, 'repeat'], message }] : [];
  });
}

function explainRefusal({ step }: NumberedFault, faults: number, { stack, rounds }: Scenario): string | null {
  const { healable, container } = traitsOf(step);
  // The plan that a user consents to lists each action once, with its length.
  if (stack.project) return 'expected a test cluster for a fault that is repeated: `import` makes one like yours';
  if (step.target !== 'leader') return `expected the target leader for a fault that is repeated, got ${step.target}`;
  if (!healable || !['runs', 'frozen'].includes(container))
    return `expected a fault that the leader can outlast, such as partition, got ${step.fault}`;
  if (typeof step.hold === 'string' || step.hold.ms > 0)
    return 'expected no hold beside it, since the lengths follow from retry_timeout';
  if (faults > 1 || rounds > 1) return 'expected no other fault and no rounds beside it: use a campaign to repeat it';
  return null;
}
