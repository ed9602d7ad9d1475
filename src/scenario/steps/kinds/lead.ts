import { z } from 'zod';
import { targetSchema } from '../../faults/target-schema.js';
import { defineStep } from '../define-step.js';
import { timeoutSchema } from '../fields.js';

export const lead = defineStep({
  key: 'lead',
  schema: z.strictObject({
    lead: targetSchema.describe(
      'The cluster switches over to it, unless it is the leader already. Then all replicas and the route have to follow.',
    ),
    timeout: timeoutSchema.prefault('90s'),
  }),
  traits: ({ lead: target }) => ({
    action: { label: 'replicas and route follow', effect: 'load', target, needsPatroni: true, isHealable: false },
  }),
  run: async ({ timeout }, runner) => {
    const action = await runner.action();
    for (const node of action.nodes) {
      const act = action.begin(node);
      const { outcome, problem } = await action.tryLeader(node, timeout.ms);
      const isMissed = problem !== undefined && problem.kind !== 'not-tried';
      act.end(outcome, isMissed ? `a healthy cluster under ${node.name}` : undefined, problem);
      // What later steps found would be the consequence of this.
      if (problem?.kind === 'stuck') {
        runner.skipRest();
        return;
      }
    }
  },
});
