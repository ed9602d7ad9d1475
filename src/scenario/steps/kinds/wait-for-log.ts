import { z } from 'zod';
import { waitFor, WaitTimeout, type Seen } from '../../../core/wait.js';
import { targetSchema } from '../../faults/target-schema.js';
import { defineStep } from '../define-step.js';
import { holdAndId, patternSchema, textSchema, timeoutSchema } from '../fields.js';

const lineSchema = textSchema.regex(/^[^\n]*\n?$/, 'expected one line');

export const waitForLog = defineStep({
  key: 'waitForLog',
  schema: z.strictObject({
    waitForLog: z
      .union([lineSchema, z.strictObject({ matches: patternSchema })], {
        error: 'expected a string, or { matches: <regular expression> }',
      })
      .describe('A part of a line that is logged after the last fault, heal or other change began.'),
    target: targetSchema.optional().describe('Whose log; by default that of any node.'),
    timeout: timeoutSchema.prefault('60s'),
    optional: z.boolean().optional().describe('The step does not fail if the line never appears.'),
    id: holdAndId.id.describe('A name for `target: { step: <id> }`: the node that has logged the line.'),
  }),
  traits: ({ waitForLog: wanted, target, id }) => ({
    action: {
      label: typeof wanted === 'string' ? wanted : wanted.matches,
      effect: 'none',
      target,
      id,
      isHealable: false,
      findsNode: true,
    },
  }),
  run: async ({ waitForLog: wanted, target, timeout, optional }, runner) => {
    const action = await runner.action();
    const nodes = target === undefined ? action.cluster.nodes : action.nodes;
    const act = action.begin(nodes.length === 1 ? nodes[0] : undefined);
    // A block of YAML ends with a newline, which a line does not have.
    const text = (typeof wanted === 'string' ? wanted : wanted.matches).replace(/\n$/, '');
    const pattern = typeof wanted === 'string' ? null : new RegExp(text);
    const logs = nodes.map((node) => ({ node, newLines: action.readLog(node.name, action.sinceMs) }));
    let count = 0;
    const look = async (): Promise<Seen<string>> => {
      for (const { node, newLines } of logs) {
        const lines = await newLines();
        count += lines.length;
        const found = lines.find((line) => pattern?.test(line) ?? line.includes(text));
        if (found === undefined) continue;
        action.found(node);
        return { done: true, value: `${node.name} logged ${found.slice(0, 300)}` };
      }
      return { done: false, saw: `none among ${count} lines` };
    };
    try {
      act.end(
        await waitFor(look, { what: 'a log line', timeoutMs: timeout.ms, intervalMs: 25, signal: action.signal }),
      );
    } catch (error) {
      if (!(error instanceof WaitTimeout)) throw error;
      act.end(error.saw, optional ? undefined : `such a line within ${timeout.text}`);
    }
  },
});
