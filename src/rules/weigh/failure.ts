import type { HarmKind } from '../../verdict/hazards/harms.js';
import type { Situation, Symptom, Warning } from '../rule.js';
import type { ObjectiveName, Standard } from './standard.js';

/** The steps of a scenario, as the rules see them. */
export interface Failure {
  situations: readonly Situation[];
  /** Whether the configuration promises that writes come back while the fault lasts. */
  isSurvived: boolean;
  /** The user asks about this failure alone. An audit also answers for those that none of its drills tries. */
  isOnlyOne?: true;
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
export function showsIn(
  { situations }: Pick<Failure, 'situations'>,
  { when, unless }: Pick<Symptom, 'when' | 'unless'>,
): boolean {
  const isIn = (situation: Situation): boolean => situations.includes(situation);
  return (when?.some(isIn) ?? true) && !unless?.some(isIn);
}

/** Whether the promises say that a failure shows the symptom: by its rule, or since the cluster does not survive it. */
export function isExpectedIn(failure: Failure, symptom: Symptom): boolean {
  const staysDown = !failure.isSurvived && symptom.lastsUntilHeal === true && symptom.when !== undefined;
  return showsIn(failure, symptom) && (symptom.isExpected ?? staysDown);
}

/** Whether a warning misses this objective in one of these failures, if all that is assumed were true. */
export function wouldFail(
  warning: Warning,
  objective: ObjectiveName,
  standard: Standard,
  failures: readonly Failure[],
): boolean {
  const { rulesOut, isGuess, accepted, symptoms = [] } = warning;
  if (rulesOut === objective && failures.some((one) => !one.isOnlyOne || isRuledOutIn(warning, one))) return true;
  if (objective !== 'rto' || standard.objectives.rtoMs === undefined || isGuess || accepted !== undefined) return false;
  const outages = symptoms.filter(({ harm }) => HARMS_OF.rto.includes(harm));
  return failures.some((failure) => outages.some((symptom) => isExpectedIn(failure, symptom)));
}

/** Whether what a warning rules out is ruled out in this failure. Asynchronous replication loses nothing in a switchover. */
export function isRuledOutIn(warning: Warning, failure: Failure): boolean {
  const { rulesOut, rulesOutIn, rulesOutUnless = [], symptoms = [] } = warning;
  if (rulesOut === undefined) return false;
  if (rulesOutIn) return showsIn(failure, { when: rulesOutIn, unless: rulesOutUnless });
  const own = symptoms.filter(({ harm }) => HARMS_OF[rulesOut].includes(harm));
  const telling = own.length > 0 ? own : symptoms;
  return telling.length === 0 || telling.some((symptom) => showsIn(failure, symptom));
}

/** Whether the configuration promises that writes come back while a situation lasts. */
export function survives(situation: Situation, { promises }: Standard): boolean {
  switch (situation) {
    case 'leader-gone':
      return !promises.leaderWithoutSuccessor && promises.writesWithoutNode;
    case 'handover':
      return !promises.leaderWithoutSuccessor;
    case 'standby-gone':
      return promises.writesWithoutNode;
    case 'dcs-gone':
      return promises.writesWithoutDcs;
    case 'dcs-member-gone':
      return promises.writesWithoutDcs || promises.dcsSurvivesMember === true;
    default:
      return true;
  }
}
