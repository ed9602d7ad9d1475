import { isSelector, PART_OF_ROLE } from '../faults/selectors.js';
import type { Scenario } from './schema.js';
import { isFault, singleSteps } from './steps.js';

/** Takes out of a scenario on Kubernetes what holds only for an etcd of Patroni's own. */
export function adaptToPods(scenario: Scenario): void {
  const { stack, steps, expect } = scenario;
  const hitsApi = singleSteps(steps)
    .filter(isFault)
    .some(({ step: { target } }) => isSelector(target) && PART_OF_ROLE[target] === 'dcs');
  if (stack.project?.namespace === undefined || !hitsApi) return;
  // Advice to rebuild etcd would erase all of Kubernetes.
  delete scenario.act;
  // The leader key runs out meanwhile, and all members race for it, unless failsafe mode holds the replicas back.
  if (expect.leader === 'stays' && stack.settings.failsafeMode !== true) expect.leader = 'any';
}
