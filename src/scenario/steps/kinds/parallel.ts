import { z } from 'zod';
import { allOf, defineStep } from '../define-step.js';
import { faultStepSchema } from './fault.js';

export const parallel = defineStep({
  key: 'parallel',
  schema: z.strictObject({
    parallel: z
      .array(faultStepSchema)
      .min(2, 'expected at least two faults')
      .describe('Faults injected at the same time; the step is over when the last of them has been held.'),
  }),
  traits: (step) => ({ faults: step.parallel }),
  run: (step, runner) => allOf(step.parallel.map(runner.inject)),
});
