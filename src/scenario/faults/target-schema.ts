import { z } from 'zod';
import { listTarget, SELECTORS, stepTarget } from './selectors.js';

/** Format of step ids. */
export const STEP_ID = /^[a-z][a-z0-9-]*$/;

const EXPECTED =
  'expected a role such as leader or any-replica, a node such as patroni1, { step: <id> }, or a list of them';

const nodeOfStep = z
  .strictObject({ step: z.string().regex(STEP_ID).describe('The id of an earlier step.') })
  .transform(({ step }) => stepTarget(step));

const ONE = [z.enum(SELECTORS), nodeOfStep, z.string()] as const;
const list = z
  .array(z.union(ONE, { error: EXPECTED }))
  .min(1, EXPECTED)
  .transform(listTarget);

/**
 * The target of a step. Any text passes: unknown node names are refused by scenario/file/checks/targets.ts, which can
 * suggest the nearest name.
 */
export const targetSchema = z
  .union([...ONE, list], { error: EXPECTED })
  .describe(
    `A role, resolved at injection (${SELECTORS.join(', ')}), or a node's name such as patroni1. ` +
      '{ step: <id> }: the nodes that an earlier step hit. A list: all of them at the same time.',
  );

/** All other members of the cluster. A value of parameters that name peers. */
export const EVERYONE = 'everyone';

/** A group of nodes that a fault concerns in addition to its target. */
export const peersSchema = z.union([z.literal(EVERYONE), ...targetSchema.options], {
  error: `${EXPECTED}; or ${EVERYONE}`,
});

export const wholeHost = z
  .boolean()
  .optional()
  .describe(
    "With `true`, the fault also hits the other programs on the target's host, such as an etcd member. In " +
      'a test cluster, stack.layout says which programs share a host.',
  );

export const wholeSite = z
  .boolean()
  .optional()
  .describe("With `true`, the fault hits every program in the target's site. stack.layout says which those are.");

/** Whether a step takes away the whole site of its target. */
export function hitsSite(step: object): boolean {
  return 'wholeSite' in step && step.wholeSite === true;
}
