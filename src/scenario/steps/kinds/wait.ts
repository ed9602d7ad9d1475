import { z } from 'zod';
import { defineStep } from '../define-step.js';
import { holdSchema } from '../fields.js';

export const wait = defineStep({
  key: 'wait',
  schema: z.strictObject({
    wait: holdSchema,
    whileDown: z.boolean().optional().describe('A wait for a length of time ends as soon as writes are acknowledged.'),
  }),
  traits: (step) => ({ hold: { key: 'wait', until: step.wait } }),
  run: ({ wait: until, whileDown }, runner) =>
    whileDown && typeof until === 'object' ? runner.awaitWrites(until.ms) : runner.hold(until),
});
