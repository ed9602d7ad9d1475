import { z } from 'zod';
import { OPERATIONS } from '../../faults/kinds/operation.js';
import { FAULTS } from '../../faults/registry.js';
import { defineStep } from '../define-step.js';
import { holdAndId } from '../fields.js';

/** The keys that a scenario adds to those of a fault. */
const stepKeys = {
  ...holdAndId,
  seed: z.int().min(0).optional().describe("For the choice among the nodes of a role; by default the run's."),
  optional: z.boolean().optional().describe('It is skipped where its node is missing or in no state to take it.'),
  repeat: z.literal('until-demotion').optional().describe('It is injected and healed again, each time for longer.'),
};

type FaultSchemas<Faults extends readonly { step: z.ZodObject }[]> = {
  -readonly [Place in keyof Faults]: z.ZodObject<Faults[Place]['step']['shape'] & typeof stepKeys, z.core.$strict>;
};

/** A schema for each fault of the registry, in registry order. */
const faultSchemas = FAULTS.map(({ step }) => step.extend(stepKeys)) as unknown as FaultSchemas<typeof FAULTS>;

export const faultStepSchema = z.discriminatedUnion('fault', faultSchemas, {
  error: ({ input }) => adviseOperation(input),
});

/** The message for an operation of Patroni that was written as a fault of its own. */
function adviseOperation(step: unknown): string | undefined {
  const written = (step as { fault?: unknown } | null | undefined)?.fault;
  const operation = OPERATIONS.find((name) => name === String(written).toLowerCase());
  return operation && `expected { fault: operation, operation: ${operation} }`;
}

export type FaultStep = z.infer<typeof faultStepSchema>;

export const fault = defineStep({
  key: 'fault',
  schema: faultStepSchema,
  traits: (step) => ({ faults: [step], hold: { key: 'hold', until: step.hold } }),
  run: (step, runner) => runner.inject(step),
});
