import { timeout } from '../../core/timeouts.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import type { Scenario, Step } from '../../scenario/file/schema.js';
import { isHealOf, listFaults, singleSteps } from '../../scenario/file/steps.js';
import { stepTraits } from '../../scenario/steps/registry.js';
import { beyondRtoMs } from '../../verdict/checks/limits/objectives.js';

type Held = Pick<Scenario, 'steps' | 'failoverTimeout' | 'recoveryTimeout' | 'userOptions'>;

/**
 * Returns the longest time for which the holds and waits of a scenario can keep a fault in force on a user's cluster:
 * each of them lasts until its deadline. 0 if every fault ends by itself.
 */
export function findLongestHoldMs(scenario: Held): number {
  const { steps } = scenario;
  const lengthsMs = steps.flatMap((step, index) =>
    listFaults([step])
      .filter((fault) => traitsOf(fault).healable && fault.hold !== 'until-recovered')
      .map(({ id }) => {
        const later = steps.slice(index);
        const healAt = later.findIndex((one) => isHealOf(one, id));
        const meanwhile = healAt < 0 ? later : later.slice(0, healAt);
        return meanwhile.reduce((sum, one) => sum + findDeadlineMs(one, scenario), 0);
      }),
  );
  return Math.max(0, ...lengthsMs);
}

function findDeadlineMs(step: Step, { failoverTimeout, recoveryTimeout, userOptions }: Held): number {
  const deadlinesMs = singleSteps([step]).map((single) => {
    const until = stepTraits(single.step).hold?.until;
    if (until === 'until-recovered') return recoveryTimeout?.ms ?? timeout('recovered');
    // After the failover, `outlastRto` keeps the fault while sessions hang.
    if (until === 'until-failover')
      return Math.max(failoverTimeout?.ms ?? timeout('failover'), beyondRtoMs(userOptions?.rtoMs));
    return until?.ms ?? 0;
  });
  return Math.max(...deadlinesMs);
}
