import type { Scenario, ScenarioInput } from '../../../scenario/file/schema.js';
import { listFaults } from '../../../scenario/file/steps.js';

export type Expect = Scenario['expect'];

/** What a limit is about: a key of `expect`. */
export type Subject = keyof Expect;

/**
 * - `invariant`: it holds for any cluster, such as one primary at a time.
 * - `user`: an option such as `--rto`, or an expectation of the user's own scenario.
 * - `prediction`: it follows from the settings in force.
 * - `demonstration`: a built-in scenario shows it on our own stack.
 */
export type Origin = 'invariant' | 'user' | 'prediction' | 'demonstration';

export interface Limit {
  subject: Subject;
  /** Undefined: the subject is not checked. */
  bound: Expect[Subject];
  origin: Origin;
  /** It comes from `--rto` or `--rpo`, and holds beside the scenario's limit on the same subject. */
  isOption?: true;
  /** It has to hold at any moment of the fault, and for as long as nobody repairs it. */
  isWorstCase?: true | undefined;
}

/** Bounds as a scenario file has them. Undefined stands for the default of that key. */
export type Bounds = { [Key in Subject]?: ScenarioInput['expect'][Key] | undefined };

/** Limits that take the place of the written ones. */
export interface Replacement {
  bounds: Bounds;
  origin: Origin;
  /** A sentence without its full stop, for the report. */
  why: string;
}

/** The loss that the replication mode in force allows in a failover. */
export const LOSS_BY_MODE = { sync: 0, async: 'bounded' } as const;

/** Where the settings predict no single course. Only a fault on the leader can then lose writes. */
export function allowOtherLeader({ steps }: Scenario): Bounds {
  const hitsLeader = listFaults(steps).some(({ target }) => target === 'leader');
  return { leader: 'any', timeline: 'any', ...(hitsLeader && { lostWrites: LOSS_BY_MODE }) };
}
