import { durationOf } from '../../core/interval.js';
import type { FileWarning } from '../../scenario/file/files-say.js';
import type { HarmKind } from '../hazards/harms.js';
import type { Analysis } from '../measure/analysis.js';
import { findEndlessOutage, spansHeal } from '../measure/outage/endless.js';
import { lacksRewindAtWorst } from '../measure/outage/standby-rewind.js';
import { isDueToRecovery, recoveryWorkOf } from '../measure/rejoin/recovery-work.js';

/** The rule about a unit that restarts a killed Patroni late, or never. */
export const LATE_RESTART = 'unit-no-restart';

/** What a run saw of one harm. A field that is absent is not known, and rules out no mistake. */
export interface SeenHarm {
  kind: HarmKind;
  /** The check that failed. */
  check?: string | undefined;
  /** The known bug by which the run explains it. */
  bug?: string | undefined;
  lastsUntilHeal?: boolean | undefined;
  /** Whether the timers that ran explain it. */
  isOfTimers?: boolean | undefined;
  /** Whether a crash recovery that the run has measured explains it. */
  isOfRecovery?: boolean | undefined;
  /** The objective that it misses. */
  misses?: string | undefined;
  /** What the programs said of it. A mistake has to fit one of these. */
  evidence?: readonly Evidence[] | undefined;
}

export interface Evidence {
  logLine?: string | undefined;
  /** The path in the layout that the log line points to. */
  setting?: string | undefined;
  sign?: string | undefined;
}

/** A rule's warning, with the symptoms that it can have in the run's failure. */
export type Suspect = Pick<FileWarning, 'sign' | 'logged' | 'rulesOut'> & {
  symptoms: readonly FileWarning['symptoms'][number][];
  isGuess?: boolean | undefined;
};

/** Returns the mistakes that can have done a harm, the surest first. A guess counts only where no certain mistake does. */
export function listSuspects<T extends Suspect>(harm: SeenHarm, warnings: readonly T[]): T[] {
  const { evidence = [], misses } = harm;
  const possible = warnings.filter(
    (warning) =>
      warning.symptoms.some((symptom) => isSymptom(harm, symptom)) &&
      (evidence.length === 0 ||
        evidence.some((one) => (one.logLine ?? one.setting) === undefined || fitsEvidence(warning, one))),
  );
  const certain = possible.filter(({ isGuess }) => !isGuess);
  const rank = ({ rulesOut }: T): number => Number(rulesOut !== undefined && rulesOut === (misses ?? rulesOut));
  return (certain.length > 0 ? certain : possible).toSorted((a, b) => rank(b) - rank(a));
}

export function isSymptom(harm: SeenHarm, symptom: Suspect['symptoms'][number]): boolean {
  const agreesOn = (fact: 'lastsUntilHeal' | 'isOfTimers' | 'isOfRecovery'): boolean =>
    symptom[fact] === undefined || harm[fact] === undefined || symptom[fact] === harm[fact];
  if (symptom.harm === 'failed-check') return harm.check !== undefined && symptom.check === harm.check;
  return (
    symptom.harm === harm.kind &&
    (symptom.bug === undefined || symptom.bug === harm.bug) &&
    agreesOn('lastsUntilHeal') &&
    agreesOn('isOfTimers') &&
    agreesOn('isOfRecovery')
  );
}

/** Whether a mistake fits the log line, the setting or the sign of a harm. */
export function fitsEvidence({ logged, sign }: Pick<Suspect, 'logged' | 'sign'>, evidence: Evidence): boolean {
  if (sign !== undefined && sign === evidence.sign) return true;
  const words = [evidence.logLine, evidence.setting].filter(Boolean).join('\n');
  return logged !== undefined && new RegExp(logged.source, logged.flags).test(words);
}

/**
 * Returns the mistake in the user's files whose effect the run saw. An outage that ended by itself is no such effect:
 * its record says which timers ran. The exception is one that a timely restart of Patroni would have avoided.
 */
export function findMistakeBehind(check: string, harm: HarmKind, analysis: Analysis): FileWarning | undefined {
  const ofUnit = analysis.scenario.filesSay?.warnings.find(
    ({ rule, symptoms }) => rule === LATE_RESTART && symptoms.some((one) => one.harm === harm),
  );
  if (ofUnit && harm === 'outage') return ofUnit;
  const isOfTimers = harm === 'outage' && !hasLasted(analysis) && !lacksRewindAtWorst(analysis);
  return isOfTimers ? undefined : findSuspect(check, harm, analysis);
}

/** Returns the surest mistake that can have failed a check of this run. */
export function findSuspect(check: string, kind: HarmKind, analysis: Analysis): FileWarning | undefined {
  const { warnings = [] } = analysis.scenario.filesSay ?? {};
  if (warnings.length === 0) return undefined;
  if (kind === 'outage' && lacksRewindAtWorst(analysis)) return warnings.find(({ rule }) => rule === 'no-rewind');
  const lastsUntilHeal = kind === 'outage' ? hasLasted(analysis) : undefined;
  const { facts, outage } = analysis;
  const isOfRecovery = isDueToRecovery(recoveryWorkOf(facts), outage.worst ? durationOf(outage.worst) : 0);
  const harm: SeenHarm = { kind, check, lastsUntilHeal, isOfRecovery };
  const told = listSuspects({ ...harm, evidence: listEvidence(kind, analysis) }, warnings);
  // A mistake that keeps a node out need not leave a line of its own in the log.
  const silent = kind === 'stuck' ? warnings.filter(({ logged }) => !logged) : [];
  return told[0] ?? listSuspects(harm, silent)[0];
}

/** Whether writes did not come back by themselves, although the cluster had time to act. */
function hasLasted(analysis: Analysis): boolean {
  const { worst, neverEnded } = analysis.outage;
  const wasHealedSoon = analysis.routeOutages[0].records.some(({ end }) => end?.kind === 'healed');
  const endedAtHeal = worst !== null && spansHeal(worst, analysis) && !wasHealedSoon;
  return neverEnded || findEndlessOutage(analysis) !== undefined || endedAtHeal;
}

/** A node that does not start or return says why. */
function listEvidence(kind: HarmKind, { facts, nodeErrors }: Analysis): readonly Evidence[] {
  if (kind === 'stuck') return nodeErrors.map(({ message }) => ({ logLine: message }));
  return kind === 'no-cluster' ? (facts.aborted?.noCluster?.problems ?? []) : [];
}

/** "See db1.yml:7: etcd has two members, …" */
export function describeMistake({ at, text }: FileWarning): string {
  return `${at === undefined ? 'In your configuration,' : `See ${at}:`} ${text}.`;
}
