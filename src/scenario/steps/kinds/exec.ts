import { z } from 'zod';
import type { NodeCommand } from '../../faults/node-command.js';
import { commandShape, commandTraits } from '../command-step.js';
import { allOf, defineStep } from '../define-step.js';
import { expectedOutcomeSchema } from '../expected-outcome.js';
import { textSchema } from '../fields.js';

// YAML would turn the 0755 of a chmod into 755, so numbers are refused.
const wordSchema = z.string({ error: 'expected a string, so put it in quotes' });
const commandSchema = z.union([textSchema, z.array(wordSchema).min(1)], {
  error: 'expected a script for sh, or a list of a program and its arguments',
});

export const exec = defineStep({
  key: 'exec',
  schema: z.strictObject({
    exec: commandSchema.describe('A script for `sh -e`, or a program and its arguments. It runs inside the target.'),
    user: textSchema.default('root').describe('A user of the container.'),
    expect: expectedOutcomeSchema({ exitCode: z.int().min(0).max(255).optional() }),
    undo: commandSchema.optional().describe('A command for the heal, on the same node.'),
    ...commandShape,
  }),
  traits: (step) => {
    const addOns = /\bedit-config\b/.test(String(step.exec)) ? { dynamicDefaults: true } : {};
    return commandTraits(step, step.exec, { needsPatroni: false, addOns });
  },
  run: async (step, runner) => {
    const action = await runner.action();
    const commandOf = (written: string | string[]): NodeCommand => ({
      argv: typeof written === 'string' ? ['sh', '-ec', written] : written,
      user: step.user,
    });
    const commands = {
      command: commandOf(step.exec),
      undo: step.undo === undefined ? null : { command: commandOf(step.undo) },
    };
    await allOf(action.nodes.map((node) => action.runCommand(step, commands, node)));
    await runner.hold(step.hold);
  },
});
