import type { FileRemark, FileWarning, OpenQuestion } from '../../scenario/file/files-say.js';
import type { Analysis } from '../measure/analysis.js';
import { sentence } from '../../core/words.js';
import { canTurnPass, listRulings } from '../checks/kinds/configuration.js';
import { findCheck } from '../checks/index.js';
import { formatAuditCommand } from './audit-command.js';
import { hasOwnReadOutage, listMeasuredRules, type Cause } from './explain-cause.js';
import type { NotTested } from './not-tested.js';
import { spansHeal } from '../measure/outage/endless.js';
import type { RunResult } from './run-result.js';
import { findMistake, findPossibleMistake, listPossibleCauses } from '../checks/files-say.js';
import { findDemotionSuspect, fitsEvidence } from '../checks/mistakes.js';
import type { Check } from '../checks/result.js';

type OpenPoints = Pick<RunResult, 'questions' | 'laterQuestions' | 'notTested' | 'seen' | 'accepted'>;

/** Returns what is left open after this run. After a failure, no answer can change the verdict. */
export function listOpenPoints(
  analysis: Analysis,
  checks: readonly Check[],
  causes: readonly Cause[] = [],
): OpenPoints {
  const { doubts = [], warnings = [], untested = [], accepted = [] } = analysis.scenario.filesSay ?? {};
  const ofFailures = checks.flatMap((check) => listPossibleCauses(check.name, { ...check, ...check.found }, analysis));
  // The fix of an outage that was too long allows for the time that a doubt can add.
  const isTooLong = findCheck(checks, 'write-outage')?.verdict === 'fail';
  const open = doubts.filter(
    (doubt) => ofFailures.includes(doubt) || (canTurnPass(doubt, analysis) && !(isTooLong && doubt.addsMs)),
  );
  const rulings = listRulings(analysis);
  const unshown = warnings.filter((one) => one.question && !rulings.includes(one));
  const named = [...causes.map(({ mistake }) => mistake?.rule), ...listMeasuredRules(causes)];
  const asked = unshown.filter(({ rule }) => !named.includes(rule));
  // Once the doubt is settled, such a failure stands. Its fix now saves the user a run.
  const behind = checks
    .filter((check) => listPossibleCauses(check.name, { ...check, ...check.found }, analysis).length > 0)
    .flatMap(({ name }) => findPossibleMistake(name, analysis) ?? [])
    .filter(({ rule, fix }) => fix && !named.includes(rule) && !open.some((doubt) => doubt.rule === rule));
  const ofBehind = [...new Set(behind)].map(({ text, lines, fix }) => ({
    text: `Apart from that, is this true of your cluster? ${sentence(text)}`,
    at: lines,
    fix,
  }));
  // A cause has the fix of its rule already.
  const ofOpen = open.flatMap((doubt) =>
    doubt.questions.map((one) => (doubt.rule && named.includes(doubt.rule) ? { ...one, fix: undefined } : one)),
  );
  const ofChecks = checks.flatMap((check) => check.doubts?.flatMap(({ question }) => question ?? []) ?? []);
  const questions = dropRepeats([
    ...ofChecks,
    ...ofOpen,
    ...ofBehind,
    ...asked.flatMap(({ question }) => question ?? []),
  ]);
  const told = new Set([...named, ...[...open, ...behind, ...asked].map(({ rule }) => rule)]);
  const hasFailed = checks.some(({ verdict }) => verdict === 'fail');
  const remarks = untested.filter(({ rule, isOfPass }) => !(rule && told.has(rule)) && !(isOfPass && hasFailed));
  const lastedUntilHeal = analysis.outage.all.some((one) => spansHeal(one, analysis));
  const shown = listShownRules(checks, analysis);
  const seen = remarks.filter(({ rule, isExpected }) => (isExpected && lastedUntilHeal) || (rule && shown.has(rule)));
  const notTested = remarks.filter((one) => !seen.includes(one));
  const audit = formatAuditCommand(analysis.scenario);
  return {
    ...(questions.length > 0 && (hasFailed ? { laterQuestions: questions } : { questions })),
    ...(seen.length > 0 && { seen: seen.map((one) => toNotTested(one)) }),
    ...(notTested.length > 0 && { notTested: notTested.map((one) => toNotTested(one, audit)) }),
    ...(accepted.length > 0 && { accepted }),
  };
}

/** The rules whose effect the run has shown without a cause: no limit was missed, or a doubt has left the miss undecided. */
function listShownRules(checks: readonly Check[], analysis: Analysis): Set<string> {
  const mistakes = checks.flatMap(
    ({ name, found }) => (found?.verdict === 'fail' && findMistake(name, analysis)) || [],
  );
  const isLogged = (mistake: FileWarning): boolean =>
    analysis.nodeErrors.some(({ message }) => fitsEvidence(mistake, { logLine: message }));
  const ofReads = hasOwnReadOutage(analysis) ? findMistake('read-outage', analysis) : undefined;
  const shown = [...mistakes.filter(isLogged), findDemotionSuspect(analysis), ofReads];
  return new Set(shown.flatMap((one) => one?.rule ?? []));
}

function toNotTested({ text, detail, at, risk }: FileRemark, audit?: string): NotTested {
  return {
    text,
    ...(detail && { detail }),
    ...(at?.length && { at }),
    ...(risk && { risk }),
    ...(risk && audit && { audit }),
  };
}

/** Several doubts can ask the same. */
export function dropRepeats(questions: readonly OpenQuestion[]): OpenQuestion[] {
  return [...new Map(questions.map((one) => [JSON.stringify(one), one])).values()];
}
