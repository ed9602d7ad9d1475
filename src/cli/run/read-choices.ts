import { resolveChoices } from '../../commands/request/choices.js';
import type { StackOptions } from '../../commands/request/parts.js';
import type { Choices } from '../../scenario/file/to-run.js';

/** As `resolveChoices`. A refusal of the user's files also has the questions that are known already about `scenario`. */
export async function readChoices(
  stack: StackOptions,
  scenario: string | undefined,
  options: Parameters<typeof resolveChoices>[1],
): Promise<Choices> {
  try {
    return await resolveChoices(stack, options);
  } catch (error) {
    if (scenario === undefined) throw error;
    throw await (await import('./ask-ahead.js')).addQuestionsAhead(error, stack, scenario);
  }
}
