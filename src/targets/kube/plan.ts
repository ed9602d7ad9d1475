import type { DrillPods } from './pods.js';
import { notOnPods, replaces, type PodAction } from './action.js';
import { isSelector, targetsIn } from '../../scenario/faults/selectors.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { isHealOf } from '../../scenario/file/steps.js';
import { stepTraits } from '../../scenario/steps/registry.js';
import type { PlannedFault } from '../shared/plan.js';
import type { Action } from '../../scenario/faults/effect.js';

type Planned = PlannedFault<Action & PodAction>;

/** @throws NotPossibleError for a pod that the scenario would replace, and that must not be replaced. */
export function checkReplacements(plan: readonly Planned[], scenario: Scenario, pods: DrillPods): void {
  for (const fault of plan) {
    const { action, node, number } = fault;
    if (action?.by === 'deletion' && isHeld(fault, scenario))
      throw notOnPods(`a deleted pod returns at once, so step ${number} could not keep it down`);
    const obstacle = action && replaces(action, node) ? whyNotRemoved(fault, action, pods) : undefined;
    if (obstacle !== undefined) throw notOnPods(obstacle);
  }
}

/**
 * Only the first step is known to hit a present holder of its role. A disruption budget selects by role too, so the
 * present holder answers for later ones. Each step asks again about the pod that it does hit.
 */
function whyNotRemoved({ number, step, node }: Planned, { by }: PodAction, pods: DrillPods): string | undefined {
  const member = pods.members[node.name];
  const hasRole = targetsIn(step.target).some((target) => {
    if (!isSelector(target)) return target === node.name;
    return (target === 'leader') === member?.isLeader;
  });
  const replaced = hasRole || number > 1 ? member?.whyNotReplaced : undefined;
  return replaced ?? (hasRole && by === 'eviction' ? member?.whyNotEvicted : undefined);
}

/** Whether the scenario counts on its fault lasting beyond a failover. */
function isHeld({ step, number }: Planned, { steps }: Scenario): boolean {
  const next = steps[number];
  const { hold } = stepTraits(step);
  return (hold !== undefined && hold.until !== 'until-failover') || (next !== undefined && !isHealOf(next, step.id));
}
