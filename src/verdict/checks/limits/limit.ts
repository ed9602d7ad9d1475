import { Comparison } from '../../../core/comparison.js';
import type { Departure } from '../../../scenario/file/built-in-schema.js';
import type { Scenario, ScenarioInput } from '../../../scenario/file/schema.js';
import { listFaults } from '../../../scenario/file/steps.js';
import type { Facts } from '../../measure/events/facts.js';
import type { Expect, Subject, Origin } from '../../model/limit.js';

/** Bounds as a scenario file has them. Undefined stands for the default of that key. */
export type Bounds = { [Key in Subject]?: ScenarioInput['expect'][Key] | undefined };

/** Limits that take the place of the written ones. */
export interface Replacement {
  bounds: Bounds;
  origin: Origin;
  /** A sentence without its full stop, for the report. */
  why: string;
}

/** What becomes of a built-in scenario's limit on one key of `expect`, when the user asks the question. */
export type LimitRule = (Invariant | Prediction | Demonstration) & {
  /** The scenario's advice and hazard no longer fit once this limit has been replaced. */
  setsCourse?: true;
  /** It is about what all steps do together, so `explore` drops it when it removes steps. */
  isOfAllSteps?: true;
};

/** The key's default holds for every cluster. */
interface Invariant {
  origin: 'invariant';
}

interface Replaceable {
  /**
   * A scenario may demand a harm, as in `>= 1`, to prove that our stack shows it. A cluster that does better has not
   * failed, so the key's default takes the place of a `dropped` demand. A function returns other bounds, or false.
   */
  demand: 'dropped' | 'kept' | ((scenario: Scenario) => Bounds | false);
}

/** The limit holds on another configuration too, as it is written or as `predict` derives it from the settings. */
interface Prediction extends Replaceable {
  origin: 'prediction';
  predict?: (scenario: Scenario, facts: Facts) => Replacement | undefined;
  /** The bounds for each way in which the user's settings can make the failure take another course. */
  follow?: (scenario: Scenario) => Partial<Record<Departure['kind'], Bounds | false>>;
}

/** The figure was written for our stack. Another configuration gets the key's default, or what `elsewhere` returns. */
interface Demonstration extends Replaceable {
  origin: 'demonstration';
  elsewhere?: (expect: Expect) => Bounds | false;
}

/** Whether the limit is met only if some harm occurs. */
export function isDemand(bound: unknown): boolean {
  return bound instanceof Comparison && !bound.holds(0);
}

/** The loss that the replication mode in force allows in a failover. */
export const LOSS_BY_MODE = { sync: 0, async: 'bounded' } as const;

/** Where the settings predict no single course. Only a fault on the leader can then lose writes. */
export function allowOtherLeader({ steps }: Scenario): Bounds {
  const hitsLeader = listFaults(steps).some(({ target }) => target === 'leader');
  return { leader: 'any', timeline: 'any', ...(hitsLeader && { lostWrites: LOSS_BY_MODE }) };
}

/** A demanded outage may be that of a failover which only our own settings prevent. */
export function allowFailover(scenario: Scenario): Bounds {
  return scenario.expect.leader === 'stays' ? allowOtherLeader(scenario) : {};
}
