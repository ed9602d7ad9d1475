import { z } from 'zod';
import { targetSchema } from '../faults/target-schema.js';
import type { ActionTraits, StepTraits } from './define-step.js';
import type { ExpectedOutcome } from './expected-outcome.js';
import { holdAndId, timeoutSchema } from './fields.js';
import { ownTexts } from '../../core/secrets/commands.js';

/** The keys that `sql` and `exec` share. */
export const commandShape = {
  target: targetSchema.default('leader'),
  timeout: timeoutSchema.optional().describe('It is killed after this time: 30s, and in the background at its heal.'),
  background: z.boolean().default(false).describe('The next steps go on meanwhile. A heal ends it.'),
  ...holdAndId,
  at: z.string().optional().meta({ readOnly: true }).describe('Its file and line: written by the harness.'),
};

export type CommandStep = z.infer<z.ZodObject<typeof commandShape>> & { expect: ExpectedOutcome; undo?: unknown };

/** Whether a built-in scenario has this command or statement. */
export function isOwnCommand(command: string | readonly string[]): boolean {
  return ownTexts.has([command].flat().join(' '));
}

/** The words by which the judge knows that a command asks Patroni for something. They are all that reports keep of it. */
export function listPatronictlWords(command: string): string[] {
  return [...new Set(command.match(/\b(?:patronictl|switchover|failover)\b/g))];
}

/** The traits of an `sql` or `exec` step. A command of the user's is named by its place, and never quoted. */
export function commandTraits(
  step: CommandStep,
  command: string | readonly string[],
  own: Pick<ActionTraits, 'needsPatroni' | 'addOns'>,
): StepTraits {
  const { id, target, hold, background, undo, at = 'exec' in step ? 'your command' : 'your SQL' } = step;
  const text = [command].flat().join(' ');
  const words = 'exec' in step ? listPatronictlWords(text).join(' ') : '';
  const label = isOwnCommand(command) ? text : [words, at].filter(Boolean).join(', ');
  const isHealable = background || undo !== undefined;
  return {
    hold: { key: 'hold', until: hold },
    action: { ...own, label, id, target, effect: 'change', isCommand: true, isHealable },
  };
}
