import { z } from 'zod';
import { changeNodes, defineAddOn } from './add-on.js';

/** Patroni and PostgreSQL run under libfaketime. It cannot be loaded into a running process. */
export const clock = defineAddOn({
  schema: z
    .boolean({ error: 'expected true or false' })
    .describe('Each PostgreSQL node has a wall clock of its own. The fault clock-jump turns it on.'),
  apply: (plan) => ({
    ...changeNodes(plan, 'patroni', () => ({ packages: ['libfaketime'], script: 'clock' })),
    topology: { ...plan.topology, hasNodeClocks: true },
  }),
});
