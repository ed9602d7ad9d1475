import { z } from 'zod';
import { defineStep } from '../define-step.js';

export const heal = defineStep({
  key: 'heal',
  schema: z.strictObject({
    heal: z
      .string({ error: 'expected all or the id of one earlier step' })
      .describe('`all`, or the id of an earlier step.'),
  }),
  traits: (step) => ({ heals: step.heal }),
  run: (step, runner) => runner.heal(step.heal),
});
