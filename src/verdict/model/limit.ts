import type { Scenario } from '../../scenario/file/schema.js';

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

/** One limit for each subject, in the form in which the checks read them. */
export interface LimitsInForce {
  /** Its `expect` has the bounds of these limits. */
  scenario: Scenario;
  /** The limit in force for each subject. */
  limits: Readonly<Partial<Record<Subject, Limit>>>;
}

/** Whether the user gave `--rto` or `--rpo` to a built-in scenario. */
export function isAskedByLimit({ hasBuiltInLimit, isWorstCase, userOptions }: Scenario): boolean {
  return (hasBuiltInLimit ?? isWorstCase) === true && (userOptions?.rtoMs ?? userOptions?.rpoMs) !== undefined;
}

/** Whether a built-in scenario asks how a cluster copes with its failure, and does not demonstrate what ours does. */
export function isAboutCluster(scenario: Scenario): boolean {
  const { isBuiltIn, hasBuiltInLimit, isWorstCase } = scenario;
  return isBuiltIn ?? (hasBuiltInLimit ? isAskedByLimit(scenario) : isWorstCase === true);
}
