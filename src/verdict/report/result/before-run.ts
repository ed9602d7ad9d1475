import { plural } from '../../../core/units.js';
import type { FileDoubt, FixAdvice, OpenQuestion } from '../../../scenario/file/files-say.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import { dropRepeats } from '../../explain/open-points.js';
import { splitMistake } from '../../explain/explain-cause.js';
import type { Row } from '../document/model.js';
import { toLines, type Screen } from '../document/terminal.js';
import type { ResultContext } from './context.js';
import { announceQuestions, listMistakeRows, listNextSteps, listQuestionRows } from './fixes.js';

/** What the user's files decide about a scenario without any run. */
export interface Foregone {
  /** `likely-fail`: the timers predict a miss, and the run measures it. */
  verdict: 'fail' | 'likely-fail' | 'inconclusive';
  fixes: FixAdvice[];
  rows: (context: ResultContext) => Row[];
  /** How many questions a pass needs answers to. */
  questionCount: number;
}

const HEADLINES: Readonly<Record<Foregone['verdict'], string>> = {
  fail: 'cannot pass with these files',
  'likely-fail': 'will probably fail with these files',
  inconclusive: 'cannot pass until you have answered this',
};

/** Returns the questions that a pass needs answers to, whatever the run shows. */
export function listCertainQuestions(doubts: readonly FileDoubt[]): OpenQuestion[] {
  const certain = doubts.filter((one) => one.affects.length > 0 && one.addsMs === undefined && !one.unlessRewound);
  return dropRepeats(certain.flatMap(({ questions }) => questions));
}

/** Undefined if only the run can tell. */
export function findForegone(scenario: Scenario): Foregone | undefined {
  const { warnings = [], doubts = [] } = scenario.filesSay ?? {};
  const missing = warnings.filter(({ rulesOut, isLikelyMiss, isForecast }) => rulesOut ?? isLikelyMiss ?? isForecast);
  const causes = missing.map((warning) => splitMistake(warning, scenario));
  const open = listCertainQuestions(doubts);
  if (causes.length + open.length === 0) return undefined;
  const fails = missing.some(({ rulesOut }) => rulesOut);
  const [questions, later] = missing.length > 0 ? [[], open] : [open, []];
  const fixes = causes.flatMap((cause) => cause.fixes ?? []);
  return {
    verdict: fails ? 'fail' : missing.length > 0 ? 'likely-fail' : 'inconclusive',
    fixes,
    questionCount: open.length,
    rows: (context) => [
      ...causes.flatMap(listMistakeRows),
      ...questions.flatMap(listQuestionRows),
      ...listNextSteps(fixes, questions, context),
      announceQuestions(later),
    ],
  };
}

/**
 * Draws it with the lines of a result. `names` are the scenarios that it holds for. `isBrief` leaves the advice and the
 * questions to the result that follows.
 */
export function formatForegone(
  { verdict, rows, questionCount }: Foregone,
  names: string,
  { isBrief, ...context }: ResultContext & { isBrief?: boolean | undefined },
  screen: Screen,
): string {
  const shown = rows(context).filter(([name]) => !isBrief || name === 'Cause');
  const isCounted = isBrief && verdict === 'inconclusive';
  const headline = isCounted
    ? `cannot pass until you have answered ${plural(questionCount, 'question')}.`
    : `${HEADLINES[verdict]}:`;
  const lines = toLines([{ text: `${names} ${headline}`, style: 'strong' }, { rows: shown }], {
    ...screen,
    unbroken: [],
  });
  return lines.join('\n');
}
