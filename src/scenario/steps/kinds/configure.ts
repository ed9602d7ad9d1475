import { z } from 'zod';
import { targetSchema } from '../../faults/target-schema.js';
import { listPassThrough } from '../../../cluster/topology/pass-through-settings.js';
import { isCommandSetting } from '../../../cluster/components/patroni/secret-settings.js';
import { hideArguments } from '../../../core/secrets/commands.js';
import { defineStep } from '../define-step.js';
import { holdAndId, timeoutSchema } from '../fields.js';
import { maskStack } from '../../../cluster/topology/mask-stack.js';

/** Settings by which Patroni or PostgreSQL runs a program or loads code. */
const RUNS_CODE =
  /(command|librar(y|ies)|pre_promote|before_stop|bin_dir|create_replica_methods?)$|\.(callbacks|bin_name)\./i;

const tagSchema = z.union([z.string(), z.number(), z.boolean(), z.null()], {
  error: 'expected a string, a number, true, false or null',
});

const schema = z
  .strictObject({
    configure: z
      .looseObject({ tags: z.record(z.string(), tagSchema).optional() })
      .describe("Dynamic configuration as Patroni writes it, or the target's `tags`. null removes a key."),
    target: targetSchema.optional().describe('The node for tags. With two sites, also the cluster for other settings.'),
    keep: z.boolean().default(false).describe('No heal puts the old values back.'),
    timeout: timeoutSchema.prefault('60s'),
    ...holdAndId,
  })
  .superRefine(({ configure: { tags, ...config }, target }, context) => {
    const refuse = (key: string, message: string): void => context.addIssue({ code: 'custom', path: [key], message });
    if (Object.keys(tags ?? config).length === 0) refuse('configure', 'expected at least one setting or tag');
    else if (tags && Object.keys(config).length > 0) refuse('configure', 'expected tags in a step of their own');
    else if (tags && target === undefined) refuse('target', 'expected the node that gets the tags');
  });

export type ConfigureStep = z.infer<typeof schema>;

function describeSetting([name, value]: [string, string]): string {
  return `${name.replace('postgresql.parameters.', '')}: ${isCommandSetting(name) ? hideArguments(value) : value}`;
}

export const configure = defineStep({
  key: 'configure',
  schema,
  traits: ({ configure: patch, target, keep, hold, id }) => {
    const settings = Object.entries(listPassThrough(maskStack({ patroni: patch, postgresql: {}, tags: {} })));
    return {
      hold: { key: 'hold', until: hold },
      action: {
        label: settings.map(describeSetting).join(', '),
        effect: 'change',
        id,
        target,
        needsPatroni: true,
        isHealable: !keep,
        isCommand: settings.some(([name]) => RUNS_CODE.test(name)),
        ...('postgresql' in patch && { addOns: { dynamicDefaults: true } }),
        ...(patch.tags ? { tags: patch.tags } : { config: patch }),
      },
    };
  },
  run: async (step, runner) => {
    const action = await runner.action();
    await action.configure(step);
    await runner.hold(step.hold);
  },
});
