import { z } from 'zod';
import { targetSchema } from '../faults/target-schema.js';
import type { ActionTraits, StepTraits } from './define-step.js';
import type { ExpectedOutcome } from './expected-outcome.js';
import { holdAndId, timeoutSchema } from './fields.js';

/** The keys that `sql` and `exec` share. */
export const commandShape = {
  target: targetSchema.default('leader'),
  timeout: timeoutSchema.optional().describe('It is killed after this time: 30s, and in the background at its heal.'),
  background: z.boolean().default(false).describe('The next steps go on meanwhile. A heal ends it.'),
  ...holdAndId,
};

export type CommandStep = z.infer<z.ZodObject<typeof commandShape>> & { expect: ExpectedOutcome; undo?: unknown };

/** The traits of an `sql` or `exec` step. */
export function commandTraits(
  step: CommandStep,
  own: Pick<ActionTraits, 'label' | 'needsPatroni' | 'addOns'>,
): StepTraits {
  const { id, target, hold, background, undo } = step;
  return {
    hold: { key: 'hold', until: hold },
    action: { ...own, id, target, effect: 'change', isCommand: true, isHealable: background || undo !== undefined },
  };
}
