import { traitsOf } from '../../../scenario/faults/registry.js';
import type { FaultStage } from '../../../history/events.js';
import type { FailureMode } from '../../../history/failure-mode.js';
import type { StepStage } from '../../../history/step-stage.js';
import type { FaultStep, Scenario } from '../../../scenario/file/schema.js';
import { isFault, isHealOf, singleSteps, type SingleStep } from '../../../scenario/file/steps.js';
import { silencesStandby } from '../../../scenario/file/worst-case.js';
import type { FaultSummary } from '../results.js';

/** One injection of a fault, with the stages of it that were recorded. */
export interface Injection {
  id: number;
  fault: string;
  /** For the fault `operation`: `switchover`. */
  operation?: string;
  target: string;
  node: string;
  /** The fault was done to the host of that node, on which this one runs too. */
  beside?: string | undefined;
  /** When its first stage was recorded: the fault had no effect before. */
  beganMs: number;
  effective: FaultStage | null;
  healing: FaultStage | null;
  healed: FaultStage | null;
  failed: FaultStage | null;
  /** The step of the scenario that it belongs to; null: none. */
  step: FaultStep | null;
  /** It is no fault, but the `exec` or `sql` step behind a failover (failover/command-causes.ts). */
  command?: StepStage;
  /** For a failure that was seen, not injected: what it amounts to. Null: an injection. */
  seenMode: FailureMode | null;
  /** Whether a step of the scenario heals it, rather than the clean-up at the end of the run. */
  healIsAStep: boolean;
}

/** Groups the stages by injection, in order of their beginning. */
export function injectionsOf(stages: readonly FaultStage[], scenario: Scenario): Injection[] {
  const matcher = stepMatcher(scenario);
  return [...Map.groupBy(stages, ({ injection }) => injection)].flatMap(([id, own]) => {
    const [first] = own;
    if (!first) return [];
    const find = (stage: FaultStage['stage']) => own.find((candidate) => candidate.stage === stage) ?? null;
    const { step, healIsAStep } = matcher(first);
    return [
      {
        id,
        fault: first.fault,
        ...(step !== null && 'operation' in step && { operation: step.operation }),
        target: first.target,
        node: first.node,
        beside: first.beside,
        beganMs: first.t,
        effective: find('effective'),
        healing: find('healing'),
        healed: find('healed'),
        failed: find('failed'),
        step,
        seenMode: find('effective')?.seenMode ?? null,
        healIsAStep,
      },
    ];
  });
}

/** The fault steps of a scenario. */
export function faultSteps(scenario: Scenario): FaultStep[] {
  return singleSteps(scenario.steps)
    .filter(isFault)
    .map(({ step }) => step);
}

/**
 * Finds the step of each injection. A run records it. Injections that do not name one come in the order of the
 * steps, and a step whose target resolves to several nodes may have one injection per node. So an injection belongs to
 * the current step as long as fault and target match and its node is new.
 */
function stepMatcher(scenario: Scenario): (stage: FaultStage) => Pick<Injection, 'step' | 'healIsAStep'> {
  const steps = singleSteps(scenario.steps).map(({ step }) => step);
  let current = -1;
  let seen = new Set<string>();
  return (stage) => {
    const fits = (step: SingleStep | undefined): step is FaultStep =>
      step !== undefined && 'fault' in step && step.fault === stage.fault && step.target === stage.target;
    const recorded = stage.step;
    if (recorded === undefined && (!fits(steps[current]) || seen.has(stage.node))) {
      const next = steps.findIndex((step, position) => position > current && fits(step));
      if (next < 0) return { step: null, healIsAStep: false };
      current = next;
      seen = new Set();
    }
    seen.add(stage.node);
    const place = recorded ?? current;
    const step = steps[place];
    if (!fits(step)) return { step: null, healIsAStep: false };
    const isHealed = steps.slice(place + 1).some((later) => isHealOf(later, step.id));
    return { step, healIsAStep: isHealed || scenario.rounds > 1 };
  };
}

/** Whether it is a command that no undo has ended. Its `healed` is then the time at which its node left. */
export function isOpenEnded({ command, healing }: Injection): boolean {
  return command !== undefined && healing === null;
}

/** Whether the fault stays in force until its heal. An operation, for example, is over by itself. */
export function isHealable({ step }: Injection): boolean {
  return step !== null && traitsOf(step).healable;
}

/** Whether the node has stopped answering its peers, and left their connections open. Not every target's kill does that. */
export function isSilenced({ step, effective }: Injection): boolean {
  if (step === null || !silencesStandby(step)) return false;
  return traitsOf(step).container !== 'ended' || effective?.isSilent === true;
}

/** Whether the injection was aimed at that node. */
export function hits(injection: Injection, node: string | null): boolean {
  return node !== null && injection.node === node;
}

/** Whether the injection was aimed at the member that led the DCS. */
export function hitsDcsLeader({ target, effective }: Injection): boolean {
  return effective?.leadsDcs ?? target === 'dcs-leader';
}

/** For an orderly stop that ended in a kill, by its proof: how long after its signal. */
export function killedAfterMs({ effective }: Pick<Injection, 'effective'>): number | undefined {
  const seconds = /^killed after .* after ([\d.]+) s/.exec(effective?.proof ?? '')?.[1];
  return seconds === undefined ? undefined : Number(seconds) * 1000;
}

/** What run.json says about an injection. */
export function summaryOf(injection: Injection): FaultSummary {
  return {
    fault: injection.fault,
    ...(injection.operation !== undefined && { operation: injection.operation }),
    target: injection.target,
    node: injection.node,
    ...(injection.beside !== undefined && { beside: injection.beside }),
    ...(injection.step?.id !== undefined && { id: injection.step.id }),
    effectiveAtMs: injection.effective?.t ?? null,
    healingAtMs: injection.healing?.t ?? null,
    healedAtMs: injection.healed?.t ?? null,
    ...(injection.healed?.isStillDown && { isStillDown: true }),
    proof: injection.effective?.proof ?? injection.failed?.proof ?? '',
  };
}
