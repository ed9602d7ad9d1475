import { z } from 'zod';
import { messageOf } from '../../../core/errors.js';
import { defineStep } from '../define-step.js';

export const change = defineStep({
  key: 'change',
  schema: z.strictObject({
    change: z.literal('now').describe("Carries out the scenario's `change` here, under load."),
  }),
  traits: () => ({ action: { label: 'the operations of the change', effect: 'change', isHealable: false } }),
  run: async (_step, runner) => {
    const action = await runner.action();
    for (const { label, carryOut } of await action.operations()) {
      const act = action.begin(undefined, label);
      try {
        await carryOut();
        act.end('done');
      } catch (error) {
        action.signal.throwIfAborted();
        act.end(messageOf(error), 'success');
        runner.skipRest();
        return;
      }
    }
  },
});
