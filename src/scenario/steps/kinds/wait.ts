import { z } from 'zod';
import { defineStep } from '../define-step.js';
import { holdSchema } from '../fields.js';

export const wait = defineStep({
  key: 'wait',
  schema: z.strictObject({ wait: holdSchema }),
  traits: (step) => ({ hold: { key: 'wait', until: step.wait } }),
  run: (step, runner) => runner.hold(step.wait),
});
