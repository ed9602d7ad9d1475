import type { HarmKind } from '../../verdict/hazards/harms.js';
import type { Situation, Symptom, Warning } from '../rule.js';
import type { ObjectiveName, Standard } from './standard.js';

/** A drill, or the steps of a scenario, as the rules see them. */
export interface Failure {
  situations: readonly Situation[];
  /** Whether the configuration promises that writes come back while the fault lasts. */
  isSurvived: boolean;
  /** The harms that the steps force on purpose. */
  forces?: readonly HarmKind[];
}

/** Returns the failures that are asked about, for a cluster with that standard. */
export type ListFailures = (standard: Standard) => readonly Failure[];

/** The harms that each objective is about. */
export const HARMS_OF: Readonly<Record<ObjectiveName, readonly HarmKind[]>> = {
  rto: ['outage', 'hang', 'unanswered', 'misroutes', 'no-route'],
  rpo: ['loss'],
  'one-primary': ['split-brain'],
  integrity: ['no-cluster', 'no-lead', 'stuck', 'failed-check'],
};

export const OBJECTIVES = Object.keys(HARMS_OF) as ObjectiveName[];

/** Whether a failure brings about a situation in which the symptom can show. */
export function showsIn({ situations }: Pick<Failure, 'situations'>, { when, unless }: Symptom): boolean {
  const isIn = (situation: Situation): boolean => situations.includes(situation);
  return (when?.some(isIn) ?? true) && !unless?.some(isIn);
}

/** Whether the promises say that a failure shows the symptom: by its rule, or since the cluster does not survive it. */
export function isExpectedIn(failure: Failure, symptom: Symptom): boolean {
  const staysDown = !failure.isSurvived && symptom.lastsUntilHeal === true && symptom.when !== undefined;
  return showsIn(failure, symptom) && !failure.forces?.includes(symptom.harm) && (symptom.isExpected ?? staysDown);
}

/** Whether a warning misses this objective in one of these failures, if all that is assumed were true. */
export function wouldFail(
  warning: Warning,
  objective: ObjectiveName,
  standard: Standard,
  failures: readonly Failure[],
): boolean {
  const { rulesOut, isGuess, accepted, symptoms = [] } = warning;
  if (rulesOut === objective) return true;
  if (objective !== 'rto' || standard.objectives.rtoMs === undefined || isGuess || accepted !== undefined) return false;
  const outages = symptoms.filter(({ harm }) => HARMS_OF.rto.includes(harm));
  return failures.some((failure) => outages.some((symptom) => isExpectedIn(failure, symptom)));
}
