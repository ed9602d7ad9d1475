import type { Analysis } from '../measure/analysis.js';
import { addFixes } from './add-fixes.js';
import { diagnose, type Diagnosis } from './cause/diagnose.js';
import { blameIgnoredSetting, checkRemedies, formatRemedies, splitRemedies } from './cause/remedy.js';
import type { Shown } from './cause/show-outage.js';
import { describeTimeSpent, formatTimeSpent } from './cause/time-spent.js';
import { durationOf, overlapMs } from '../../core/interval.js';
import { labelState } from './cause/describe-state.js';
import { sentence } from '../../core/words.js';
import { hasTag } from '../checks/index.js';
import type { BugOfRun } from './known-bugs.js';
import type { RunResult } from './run-result.js';
import { tellingCheck } from '../checks/verdict.js';
import type { FileWarning, FixAdvice, Mistake } from '../../scenario/file/files-say.js';
import { findRuling, listRulings, nameObjective } from '../checks/kinds/configuration.js';
import { findMistake } from '../checks/files-say.js';
import { describeMistake } from '../checks/mistakes.js';
import { findEndlessOutage } from '../measure/outage/endless.js';
import { lacksRewindAtWorst } from '../measure/outage/standby-rewind.js';
import type { Check } from '../checks/result.js';

/** A missed expectation, with what the run saw of it. */
export interface Cause extends Shown {
  check: string;
  /** What the check found. */
  finding: string;
  /** All the other parts as one text; absent where nothing was seen. */
  explanation?: string;
  remedy?: string;
  /** The errors that a program has repeated. */
  errors?: string[];
  /** What else the history shows. */
  observed?: string;
  /** The part that the user's files show. */
  mistake?: Mistake | undefined;
  /** It quotes the line that decides, or needs none, so a terminal quotes nothing more. */
  isComplete?: true;
  /** `remedy` in parts. */
  fixes?: FixAdvice[] | undefined;
}

export type Explanation = Pick<RunResult, 'causes'>;

/** Explains the most telling failure, and an outage that was too long for another reason. */
export function explainCause(analysis: Analysis, checks: readonly Check[], bugs: readonly BugOfRun[]): Explanation {
  const failed = checks.filter(({ verdict }) => verdict === 'fail');
  const names = failed.map(({ name }) => name);
  const diagnoseCheck = (check: Check | undefined): (Diagnosis & { check: Check })[] =>
    check ? [{ check, ...diagnose(analysis, check, names) }] : [];
  const all = diagnoseCheck(tellingCheck('fail', failed));
  const [first] = all;
  if (!first) return {};
  if (!first.isOfOutage) {
    const ofOutage = failed.filter((check) => check !== first.check && hasTag(check.name, 'write-outage'));
    all.push(...diagnoseCheck(tellingCheck('fail', ofOutage)));
  }
  if (first.check.name !== 'read-outage' && hasOwnReadOutage(analysis))
    all.push(...diagnoseCheck(failed.find(({ name }) => name === 'read-outage')));
  const causes = all.map(({ check, shown, errors = [], sentences, remedies: general, isComplete }): Cause => {
    const remedies = checkRemedies(general, analysis);
    const ofHangs = check.name === 'never-answered' ? analysis.unanswered?.bug : undefined;
    const proven = bugs.filter(
      ({ id, isShown, mayExplain }) => isShown && (id === ofHangs || mayExplain.includes(check.name)),
    );
    const observed = [...sentences, ...proven.map(({ id }) => `That is the known bug ${id}.`)].join(' ');
    const explanation = [...errors, ...describeShown(shown), observed].filter(Boolean).join(' ');
    // A known bug has its own remedy.
    const hasRemedy = remedies.length > 0 && proven.length === 0;
    return {
      check: check.name,
      finding: sentence(check.reason ?? check.name, analysis.facts.patroniNodes),
      ...(explanation !== '' && { explanation }),
      ...shown,
      ...(errors.length > 0 && { errors }),
      ...(observed !== '' && { observed }),
      ...((isComplete || ofHangs) && { isComplete: true as const }),
      ...(hasRemedy && { remedy: formatRemedies(remedies), fixes: splitRemedies(remedies) }),
      ...blameIgnoredSetting(remedies, analysis),
    };
  });
  return { causes: addFixes(addMistakes(causes, failed, analysis), failed, analysis) };
}

/** Whether reads were down mostly while writes worked. Otherwise one state tells of both. */
export function hasOwnReadOutage({ readOutage: { main }, outage }: Analysis): boolean {
  return main !== null && 2 * outage.all.reduce((ms, one) => ms + overlapMs(one, main), 0) < durationOf(main);
}

function describeShown({ timeSpent, state }: Shown = {}): string[] {
  const times = timeSpent?.map((one) => `${formatTimeSpent(one)} ${describeTimeSpent(one)}`);
  const rows = state?.rows.map(({ of, text }) => `${of}: ${text}.`);
  return [
    ...(times ? [`Where the time went: ${times.join('; ')}.`] : []),
    ...(state && rows && !state.isAside ? [`${labelState(state)}, ${rows.join(' ')}`] : []),
  ];
}

/**
 * Names the user's lines for each cause that a rule knows. Its fix takes the place of our general remedy. Any other
 * mistake that would fail the next run follows, so that one round of fixes is enough.
 */
function addMistakes(causes: readonly Cause[], failed: readonly Check[], analysis: Analysis): Cause[] {
  const { warnings = [] } = analysis.scenario.filesSay ?? {};
  const named = new Set(warnings.filter(({ rule }) => listMeasuredRules(causes).includes(rule)));
  const addMistake = (cause: Cause, mistake: FileWarning | undefined): Cause | undefined => {
    if (!mistake || named.has(mistake)) return undefined;
    named.add(mistake);
    const explanation = [cause.explanation, describeMistake(mistake)].filter(Boolean).join(' ');
    const parts = splitMistake(mistake, analysis.scenario);
    // No fix of a rule brings back a member of the user's own cluster.
    if (analysis.scenario.stack.project && cause.check === 'rejoin') return { ...cause, explanation };
    return { ...cause, ...(cause.check !== 'configuration' && { explanation }), remedy: mistake.remedy, ...parts };
  };
  const first = causes.map((cause) => {
    const mistake = cause.check === 'configuration' ? findRuling(analysis) : findMistake(cause.check, analysis);
    return addMistake(cause, mistake) ?? cause;
  });
  const ofOtherChecks = failed
    .filter(({ name }) => causes.every(({ check }) => check !== name))
    .flatMap(({ name, reason = name }) => {
      const mistake = findMistake(name, analysis);
      const cause = { check: name, finding: sentence(reason, analysis.facts.patroniNodes) };
      return addMistake(cause, mistake?.isGuess ? undefined : mistake) ?? [];
    });
  const ofFiles = [...listRulings(analysis), ...listUnmeasuredMisses(analysis)].flatMap(
    (mistake) => addMistake({ check: 'configuration', finding: describeMistake(mistake) }, mistake) ?? [],
  );
  return [...first, ...ofOtherChecks, ...ofFiles];
}

/** The rules whose estimate adds nothing, since these causes have the timers that ran. */
export function listMeasuredRules(causes: readonly Cause[]): string[] {
  return causes.some(({ isOfTimers }) => isOfTimers) ? ['slow-failover'] : [];
}

/** The timers that predict a miss, if this run had no failover of its own by which to measure them. */
function listUnmeasuredMisses(analysis: Analysis): FileWarning[] {
  const { facts, outage, scenario } = analysis;
  const isMeasured = facts.acks.length > 0 && !outage.neverEnded && !findEndlessOutage(analysis);
  return isMeasured && !lacksRewindAtWorst(analysis)
    ? []
    : (scenario.filesSay?.warnings.filter(({ isLikelyMiss }) => isLikelyMiss) ?? []);
}

/** Returns a warning as the parts of a cause. */
export function splitMistake(warning: FileWarning, scenario: Analysis['scenario']): Pick<Cause, 'mistake' | 'fixes'> {
  const { rule, text, lines, remedy, fix = { changes: [remedy] } } = warning;
  const isRuling = warning.rulesOut !== undefined || warning.isForecast;
  return {
    mistake: { rule, text, at: lines, ...(isRuling && { rulesOut: nameObjective(warning, scenario) }) },
    fixes: [fix],
  };
}

/** The causes as two texts, for JUnit and indexes. `opening` has the first finding, and any doubt about it. */
export function joinCauses(opening: string, causes: readonly Cause[]): { cause: string; remedy: string } {
  const parts = causes.flatMap(({ finding, explanation }, index) => [index > 0 && finding, explanation]);
  return {
    cause: [opening, ...parts].filter(Boolean).join(' '),
    remedy: causes.flatMap(({ remedy }) => remedy ?? []).join(' '),
  };
}
