import { resolveChoices } from '../../commands/request/choices.js';
import type { StackOptions } from '../../commands/request/parts.js';
import { UsageError } from '../../core/errors.js';
import { formatAnyOf } from '../../deployment/describe.js';
import { RefusalWithLookahead, type Lookahead } from '../../deployment/lookahead.js';
import type { OpenQuestion } from '../../scenario/file/files-say.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { toLines } from '../../verdict/report/document/terminal.js';
import { findForegone, listCertainQuestions } from '../../verdict/report/result/before-run.js';
import { listQuestionRows } from '../../verdict/report/result/fixes.js';
import { measureStderr } from '../messages.js';

/** An error's hint is indented, and so are the questions in it. */
const INDENT = 4;

/** Adds to a refusal of the user's files the questions that the next command would ask about this scenario. */
export async function addQuestionsAhead(error: unknown, options: StackOptions, scenario: string): Promise<unknown> {
  if (!(error instanceof RefusalWithLookahead)) return error;
  const { lookaheads } = error;
  const asked: { choice: string | undefined; question: OpenQuestion }[] = [];
  for (const one of lookaheads)
    for (const question of await listQuestionsAhead(one, options, scenario))
      asked.push({ choice: one.choice, question });
  const questions = [...Map.groupBy(asked, ({ question }) => JSON.stringify(question)).values()].map((same) => {
    const choices = formatAnyOf(same.map(({ choice }) => `\`${choice}\``));
    return {
      heading:
        same.length === lookaheads.length
          ? 'A pass also needs answers to this:'
          : `With ${choices}, a pass also needs answers to this:`,
      rows: same.slice(0, 1).flatMap(({ question }) => listQuestionRows(question)),
    };
  });
  const screen = { width: measureStderr() - INDENT, color: false, unbroken: [] };
  const lines = [...Map.groupBy(questions, ({ heading }) => heading)].flatMap(([heading, same]) => [
    heading,
    ...toLines({ rows: same.flatMap(({ rows }) => rows) }, screen).map((line) => `  ${line}`),
  ]);
  if (lines.length === 0) return error;
  return new UsageError(error.message, { code: error.code, hint: [error.hint, ...lines].join('\n'), cause: error });
}

async function listQuestionsAhead(lookahead: Lookahead, options: StackOptions, name: string): Promise<OpenQuestion[]> {
  try {
    const config = lookahead.paths ? [...lookahead.paths] : options.config;
    const choices = await resolveChoices({ ...options, config }, { lookahead });
    const scenario = await loadToRun(await findScenario(name), choices);
    // A certain failure needs no answer. Without one of the files, nothing is certain.
    const needsAnswers = lookahead.without !== undefined || findForegone(scenario)?.verdict === 'inconclusive';
    return needsAnswers ? listCertainQuestions(scenario.filesSay?.doubts ?? []) : [];
  } catch (error) {
    // A further refusal must not hide the first.
    if (error instanceof UsageError) return [];
    throw error;
  }
}
