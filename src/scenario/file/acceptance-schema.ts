import { z } from 'zod';

/** The tag of the scenarios on the list of failures. */
export const ACCEPTANCE = 'acceptance';

/** What a cluster must have for a failure to apply. `rules/question/needs.ts` says what each word means. */
const NEEDS = [
  'replica',
  'second-candidate',
  'dcs',
  'dcs-members',
  'small-dcs',
  'haproxy',
  'pgbouncer',
  'virtual-ip',
  'lag-limit',
  'logical-slot',
  'sites',
] as const;

export type Need = (typeof NEEDS)[number];

/** `acceptance` of a built-in scenario: its entry in the list of failures. */
export const acceptanceSchema = z
  .strictObject({
    needs: z.array(z.enum(NEEDS)).default([]).describe('It applies only to a cluster that has all of these.'),
    decides: z
      .array(z.enum(['rto', 'rpo', 'one-primary', 'integrity']))
      .default([])
      .describe('The objectives that stay undecided if it applies and has not run.'),
    order: z.int().describe('The higher, the harsher. A game day begins with the lowest.'),
    hits: z.string().describe("For the plan of a game day: the leader's host."),
    onlyOnCopy: z.string().optional().describe('Why `drill` must not do it to a real cluster.'),
    onlyByName: z.string().optional().describe('Why it runs only if the user names it.'),
  })
  .meta({ readOnly: true })
  .describe('Of a built-in scenario with the tag `acceptance`: when it applies, and what a game day may do with it.');

export type AcceptanceEntry = z.infer<typeof acceptanceSchema>;
