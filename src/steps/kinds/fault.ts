import { z } from 'zod';
import { FAULTS } from '../../faults/registry.js';
import { defineStep } from '../define-step.js';
import { holdAndId } from '../fields.js';

type FaultSchemas<Faults extends readonly { step: z.ZodObject }[]> = {
  -readonly [Place in keyof Faults]: z.ZodObject<Faults[Place]['step']['shape'] & typeof holdAndId, z.core.$strict>;
};

/** A schema for each fault of the registry, in registry order. */
const faultSchemas = FAULTS.map(({ step }) => step.extend(holdAndId)) as unknown as FaultSchemas<typeof FAULTS>;

export const faultStepSchema = z.discriminatedUnion('fault', faultSchemas);

export type FaultStep = z.infer<typeof faultStepSchema>;

export const fault = defineStep({
  key: 'fault',
  schema: faultStepSchema,
  traits: (step) => ({ faults: [step], hold: { key: 'hold', until: step.hold } }),
  run: (step, runner) => runner.inject(step),
});
