import { plural } from '../../../core/units.js';
import type { Answer, FixAdvice, OpenQuestion } from '../../../scenario/file/files-say.js';
import { sentence } from '../../../core/words.js';
import type { Cause } from '../../explain/explain-cause.js';
import type { Row } from '../document/model.js';
import type { ResultContext } from './context.js';
import { addLines, command, copyable, inReport, label, linkManual } from './lines.js';

/** The lines that say what to do: fixes, questions, and the steps that follow them all. */

export function describeMistake({ text, at }: NonNullable<Cause['mistake']>): string {
  return addLines(sentence(text), at);
}

export function listMistakeRows({ mistake, fixes = [] }: Pick<Cause, 'mistake' | 'fixes'>): Row[] {
  return [label('Cause', mistake && describeMistake(mistake)), ...fixes.flatMap((fix) => listFixRows(fix))];
}

/** A precondition that guards against harm is always shown. One that only says when the fix helps is in the report. */
export function listFixRows({ changes, checkFirst = [], caveats = [], cost }: FixAdvice, name = 'Fix'): Row[] {
  const [, ofHarm] = label('', ...checkFirst);
  const [, ofCaveats] = label('', ...caveats);
  return [label(name, ...changes), ['Check first', [ofHarm, inReport(ofCaveats)]], label('Cost', cost)];
}

export function listQuestionRows({ text, at, ifSo, fix, ifNot }: OpenQuestion): Row[] {
  const answer = (name: string, step: Answer | undefined): Row => {
    const [, paragraph] = label(name, step?.text);
    return [name, [paragraph, step?.line !== undefined && copyable(step.line)]];
  };
  return [
    label('Question', addLines(text, at)),
    ...(fix ? listFixRows(fix, 'If so') : [answer(ifNot ? 'If so' : 'Answer', ifSo)]),
    answer('If not', ifNot),
  ];
}

/** A failure stands whatever the answers are, so it only announces its questions. */
export function announceQuestions({ length }: readonly OpenQuestion[]): Row {
  return label(
    'Later',
    length > 0 && `Once this is fixed, a pass may need your answer to ${plural(length, 'question')}.`,
  );
}

/** How to try all fixes at once, and what a running cluster needs for them. */
export function listNextSteps(
  fixes: readonly FixAdvice[],
  questions: readonly OpenQuestion[],
  context: ResultContext,
): Row[] {
  const all = [...fixes, ...questions.flatMap(({ fix }) => fix ?? [])];
  const isTrial = questions.length === 0 && fixes.every(({ set, needsEdit }) => set?.length && !needsEdit);
  const pages = [...new Set(all.flatMap(({ manual }) => manual ?? []))];
  return [
    [isTrial ? 'Try' : 'Then run', context.retry !== undefined && command(context.retry)],
    label('Apply', ...new Set(all.flatMap(({ apply = [] }) => apply))),
    ['Manual', pages.map((page) => linkManual(page, context))],
  ];
}
