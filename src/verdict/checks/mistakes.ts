import type { FileWarning } from '../../scenario/file/files-say.js';
import type { HarmKind } from '../hazards/harms.js';
import type { Analysis } from '../measure/analysis.js';
import { findEndlessOutage, spansHeal } from '../measure/outage/endless.js';
import { lacksRewindAtWorst } from '../measure/outage/standby-rewind.js';

/**
 * Returns the mistake in the user's files whose effect the run saw. An outage that ended by itself is no such effect:
 * its record says which timers ran.
 */
export function findMistakeBehind(check: string, harm: HarmKind, analysis: Analysis): FileWarning | undefined {
  const isOfTimers = harm === 'outage' && !hasLasted(analysis) && !lacksRewindAtWorst(analysis);
  return isOfTimers ? undefined : findSuspect(check, harm, analysis);
}

/** Returns the mistake that can have done this harm. A guess counts only where no certain mistake does. */
export function findSuspect(check: string, harm: HarmKind, analysis: Analysis): FileWarning | undefined {
  const { warnings = [] } = analysis.scenario.filesSay ?? {};
  if (harm === 'outage' && lacksRewindAtWorst(analysis)) return warnings.find(({ rule }) => rule === 'no-rewind');
  const possible = warnings.filter((one) => canCause(one, check, harm, analysis) && wasLogged(one, harm, analysis));
  const rank = ({ isGuess, rulesOut }: FileWarning): number => (isGuess ? 2 : rulesOut ? 0 : 1);
  return possible.toSorted((a, b) => rank(a) - rank(b))[0];
}

/** Whether the rule says that its mistake does this harm in the run's failure. */
function canCause({ symptoms }: FileWarning, check: string, harm: HarmKind, analysis: Analysis): boolean {
  return symptoms.some((effect) => {
    if (effect.harm === 'failed-check') return effect.check === check;
    if (effect.harm !== harm || effect.bug !== undefined) return false;
    return harm !== 'outage' || effect.lastsUntilHeal !== !hasLasted(analysis);
  });
}

/** Whether writes did not come back by themselves, although the cluster had time to act. */
function hasLasted(analysis: Analysis): boolean {
  const { worst, neverEnded } = analysis.outage;
  const wasHealedSoon = analysis.routeOutages[0].records.some(({ end }) => end?.kind === 'healed');
  const endedAtHeal = worst !== null && spansHeal(worst, analysis) && !wasHealedSoon;
  return neverEnded || findEndlessOutage(analysis) !== undefined || endedAtHeal;
}

/** A node that does not start or return says why. Only a mistake that fits its words explains that. */
function wasLogged({ sign, logged }: FileWarning, harm: HarmKind, { facts, nodeErrors }: Analysis): boolean {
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
