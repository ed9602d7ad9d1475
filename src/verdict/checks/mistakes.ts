import type { FileWarning } from '../../scenario/file/files-say.js';
import type { HarmKind } from '../hazards/harms.js';
import type { Analysis } from '../measure/analysis.js';
import { findEndlessOutage, spansHeal } from '../measure/outage/endless.js';
import { lacksRewindAtWorst } from '../measure/outage/standby-rewind.js';
import { durationOf } from '../../core/interval.js';

/** Returns the mistake in the user's files that explains a check's harm. A guess explains only what nothing else does. */
export function findMistakeBehind(check: string, harm: HarmKind, analysis: Analysis): FileWarning | undefined {
  const { warnings = [] } = analysis.scenario.filesSay ?? {};
  if (harm === 'outage' && lacksRewindAtWorst(analysis)) return warnings.find(({ rule }) => rule === 'no-rewind');
  const fitting = warnings.filter(
    (warning) =>
      warning.symptoms.some((symptom) => fitsSymptom(symptom, { check, harm }, analysis)) &&
      fitsEvidence(warning, harm, analysis),
  );
  const rank = ({ isGuess, rulesOut }: FileWarning): number => (isGuess ? 2 : rulesOut ? 0 : 1);
  return fitting.toSorted((a, b) => rank(a) - rank(b))[0];
}

function fitsSymptom(
  symptom: FileWarning['symptoms'][number],
  { check, harm }: { check: string; harm: HarmKind },
  analysis: Analysis,
): boolean {
  if (symptom.harm === 'failed-check') return symptom.check === check;
  if (symptom.harm !== harm || symptom.bug !== undefined) return false;
  if (harm !== 'outage') return true;
  const { worst, neverEnded } = analysis.outage;
  const endedAtHeal = worst !== null && spansHeal(worst, analysis);
  const wasHealedSoon = analysis.routeOutages[0].records.some(({ end }) => end?.kind === 'healed');
  const lasted = neverEnded || findEndlessOutage(analysis) !== undefined || (endedAtHeal && !wasHealedSoon);
  const lengthMs = worst ? durationOf(worst) : 0;
  return (symptom.lastsUntilHeal ?? lasted) === lasted && lengthMs <= (symptom.upToMs ?? Infinity);
}

/** A node that does not start or return says why. Only a mistake that fits its words explains that. */
function fitsEvidence({ sign, logged }: FileWarning, harm: HarmKind, { facts, nodeErrors }: Analysis): boolean {
  const pattern = logged && new RegExp(logged.source, logged.flags);
  if (harm === 'stuck') {
    return !pattern || nodeErrors.length === 0 || nodeErrors.some(({ message }) => pattern.test(message));
  }
  if (harm !== 'no-cluster') return true;
  return (facts.aborted?.noCluster?.problems ?? []).some((problem) => {
    const words = [problem.logLine, problem.setting].filter(Boolean).join('\n');
    return (sign !== undefined && sign === problem.sign) || words === '' || pattern?.test(words) === true;
  });
}

/** "See db1.yml:7: etcd has two members, …" */
export function describeMistake({ at, text }: FileWarning): string {
  return `${at === undefined ? 'In your configuration,' : `See ${at}:`} ${text}.`;
}
