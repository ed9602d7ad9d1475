import { z } from 'zod';
import { patroniNodes } from '../../../cluster/components/cluster.js';
import { commandShape, commandTraits } from '../command-step.js';
import { allOf, defineStep } from '../define-step.js';
import { expectedOutcomeSchema } from '../expected-outcome.js';
import { textSchema } from '../fields.js';
import type { NodeRef } from '../../../infra/remote/remote.js';

const SQLSTATE = 'expected a SQLSTATE of five characters, in quotes: "08006"';
const sqlstateSchema = z.union(
  [z.string().regex(/^[0-9A-Z]{5}$/, SQLSTATE), z.int().min(10_000, SQLSTATE).max(99_999, SQLSTATE).transform(String)],
  { error: SQLSTATE },
);

export const sql = defineStep({
  key: 'sql',
  schema: z.strictObject({
    sql: textSchema.describe('Statements for psql inside the target. It stops at the first error.'),
    database: textSchema.optional().describe('By default that of the load.'),
    user: textSchema.optional().describe('The role to act as; by default the superuser.'),
    expect: expectedOutcomeSchema({ sqlstate: sqlstateSchema.optional() }),
    undo: textSchema.optional().describe('Statements for the heal.'),
    ...commandShape,
  }),
  traits: (step) => commandTraits(step, step.sql, { needsPatroni: true }),
  run: async (step, runner) => {
    const action = await runner.action();
    const { topology, credentials } = action.cluster;
    const { app, superuser } = topology.accounts;
    const database = step.database ?? app.database ?? app.user;
    const session = { login: { user: superuser.user, password: credentials.superuser, database }, role: step.user };
    // What a leader writes moves on with the role, except for its postgresql.auto.conf.
    const followsLeader = step.target === 'leader' && !/\balter\s+system\b/i.test(step.undo ?? '');
    const members = followsLeader
      ? patroniNodes(action.cluster).map((node) => ({
          node: node.name,
          // An upgrade replaces the container.
          get ref(): NodeRef {
            return node.ref;
          },
        }))
      : undefined;
    const commands = {
      command: { ...session, sql: step.sql },
      undo: step.undo === undefined ? null : { command: { ...session, sql: step.undo }, members },
    };
    await allOf(action.nodes.map((node) => action.runCommand(step, commands, node)));
    await runner.hold(step.hold);
  },
});
