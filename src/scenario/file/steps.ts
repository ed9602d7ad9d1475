import { peersOf } from '../faults/registry.js';
import { listTarget, stepOfTarget, targetsIn } from '../faults/selectors.js';
import type { FaultStep, Scenario, Step } from './schema.js';
import type { ActionTraits } from '../steps/define-step.js';
import { stepTraits } from '../steps/registry.js';

/** A step that is not a `parallel:` group. */
export type SingleStep = Exclude<Step, { parallel: unknown }>;

export interface NumberedStep {
  step: SingleStep;
  /** Index, from 0, of the scenario's step that it is or belongs to. */
  index: number;
  /** Its path in the scenario file. */
  path: (string | number)[];
}

/** The single steps in the order in which they begin. The steps of a `parallel:` keep the order of the file. */
export function singleSteps(steps: Scenario['steps']): NumberedStep[] {
  return steps.flatMap((step, index): NumberedStep[] => {
    if (!('parallel' in step)) return [{ step, index, path: ['steps', index] }];
    return step.parallel.map((part, place) => ({ step: part, index, path: ['steps', index, 'parallel', place] }));
  });
}

/** As `singleSteps`, with a step for each target of a list. They share their index and their path. */
export function stepsByTarget(steps: Scenario['steps']): NumberedStep[] {
  return singleSteps(steps).flatMap((numbered) => {
    const { step } = numbered;
    const targets = 'target' in step && step.target !== undefined ? targetsIn(step.target) : [];
    return targets.length < 2 ? numbered : targets.map((target) => ({ ...numbered, step: { ...step, target } }));
  });
}

export interface NumberedFault extends NumberedStep {
  step: FaultStep;
}

export function isFault(numbered: NumberedStep): numbered is NumberedFault {
  return 'fault' in numbered.step;
}

export function listFaults(steps: Scenario['steps']): FaultStep[] {
  return singleSteps(steps)
    .filter(isFault)
    .map(({ step }) => step);
}

/** Whether a step waits until another node is the leader. */
export function waitsForFailover(step: Step): boolean {
  return singleSteps([step]).some((single) => stepTraits(single.step).hold?.until === 'until-failover');
}

/** Whether a step heals the one with that id, or one without. */
export function isHealOf(step: Step, id: string | undefined): boolean {
  const { heals } = stepTraits(step);
  return heals !== undefined && (heals === 'all' || heals === id);
}

/** The steps that are actions, such as `sql` and `surge`. */
export function actionSteps(steps: Scenario['steps']): (NumberedStep & { action: ActionTraits })[] {
  return singleSteps(steps).flatMap((numbered) => {
    const { action } = stepTraits(numbered.step);
    return action ? [{ ...numbered, action }] : [];
  });
}

/**
 * The scenario with each `{ step: <id> }` replaced by the target of that earlier step, for checks of the topology. A
 * reference to no earlier step stays.
 */
export function withStepTargets(scenario: Scenario): Scenario {
  const targets = new Map<string, string>();
  const targetOf = (target: string) =>
    listTarget(targetsIn(target).map((one) => targets.get(stepOfTarget(one) ?? '') ?? one));
  const resolved = (fault: FaultStep): FaultStep => {
    const peers = peersOf(fault).map(({ key, peers }) => [key, targetOf(peers)] as const);
    return { ...fault, target: targetOf(fault.target), ...Object.fromEntries(peers) };
  };
  const steps = scenario.steps.map((step): Step => {
    const { action, faults: written = [] } = stepTraits(step);
    if (action?.target !== undefined) {
      if (action.id !== undefined) targets.set(action.id, targetOf(action.target));
      return { ...step, target: targetOf(action.target) };
    }
    const faults = written.map(resolved);
    for (const { id, target } of faults) if (id !== undefined) targets.set(id, target);
    const [fault] = faults;
    return 'parallel' in step ? { parallel: faults } : (fault ?? step);
  });
  return { ...scenario, steps };
}
