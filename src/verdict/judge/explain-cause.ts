import type { Analysis } from './analysis.js';
import { diagnose, NO_DIAGNOSIS, type Diagnosis } from './cause/diagnose.js';
import { formatRemedies } from './cause/remedy.js';
import { sentence } from './checks/check.js';
import { hasTag } from './checks/index.js';
import type { BugOfRun } from './cluster/known-bugs.js';
import { orElse } from './or-else.js';
import type { Check, RunResult } from './run-result.js';
import { tellingCheck } from './verdict.js';
import type { FileWarning } from '../../scenario/file/files-say.js';
import { findRuling } from './checks/configuration.js';
import { describeMistake, findMistake } from './cluster/files-say.js';

/** A missed expectation, with what the history proves about it. */
export interface Cause {
  check: string;
  /** What the check found. */
  finding: string;
  /** Why; absent where nothing is proven. */
  explanation?: string;
  remedy?: string;
}

export type Explanation = Pick<RunResult, 'brokenLinks' | 'causes'>;

/** Explains the most telling failure, and an outage that was too long for another reason. */
export function explainCause(analysis: Analysis, checks: readonly Check[], bugs: readonly BugOfRun[]): Explanation {
  const failed = checks.filter(({ verdict }) => verdict === 'fail');
  const names = failed.map(({ name }) => name);
  const diagnoseCheck = (check: Check | undefined): (Diagnosis & { check: Check })[] =>
    check ? [{ check, ...orElse(() => diagnose(analysis, check, names), NO_DIAGNOSIS) }] : [];
  const all = diagnoseCheck(tellingCheck('fail', failed));
  const [first] = all;
  if (!first) return {};
  if (!first.isOfOutage) {
    const ofOutage = failed.filter((check) => check !== first.check && hasTag(check.name, 'write-outage'));
    all.push(...diagnoseCheck(tellingCheck('fail', ofOutage)));
  }
  const causes = all.map(({ check, sentences, remedies }): Cause => {
    const proven = bugs.filter(({ isShown, mayExplain }) => isShown && mayExplain.includes(check.name));
    const explanation = [...sentences, ...proven.map(({ id }) => `That is the known bug ${id}.`)].join(' ');
    // An audit has the fixes of its rules, and a known bug has its own remedy.
    const hasRemedy = remedies.length > 0 && !analysis.scenario.expect.drill && proven.length === 0;
    return {
      check: check.name,
      finding: sentence(check.reason ?? check.name, analysis.facts.patroniNodes),
      ...(explanation !== '' && { explanation }),
      ...(hasRemedy && { remedy: formatRemedies(remedies) }),
    };
  });
  const links = all.flatMap((one) => one.links);
  return { causes: addMistakes(causes, names, analysis), ...(links.length > 0 && { brokenLinks: links }) };
}

/** Names the user's line for each cause that a rule knows. Its fix takes the place of our general remedy. */
function addMistakes(causes: readonly Cause[], failed: readonly string[], analysis: Analysis): Cause[] {
  const ruling = failed.includes('configuration') ? findRuling(analysis) : undefined;
  const named = new Set<FileWarning>();
  const all = causes.map((cause): Cause => {
    const mistake = cause.check === 'configuration' ? ruling : findMistake(cause.check, analysis);
    if (!mistake || named.has(mistake)) return cause;
    named.add(mistake);
    const explanation = [cause.explanation, describeMistake(mistake)].filter(Boolean).join(' ');
    return { ...cause, ...(cause.check !== 'configuration' && { explanation }), remedy: mistake.remedy };
  });
  if (!ruling || named.has(ruling)) return all;
  return [...all, { check: 'configuration', finding: describeMistake(ruling), remedy: ruling.remedy }];
}

/** The causes as two texts, for JUnit and indexes. `opening` has the first finding, and any doubt about it. */
export function joinCauses(opening: string, causes: readonly Cause[]): { cause: string; remedy: string } {
  const parts = causes.flatMap(({ finding, explanation }, index) => [index > 0 && finding, explanation]);
  return {
    cause: [opening, ...parts].filter(Boolean).join(' '),
    remedy: causes.flatMap(({ remedy }) => remedy ?? []).join(' '),
  };
}
