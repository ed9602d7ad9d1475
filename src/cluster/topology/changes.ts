import { z } from 'zod';

/** What `patroni-chaos import` changed or left out: reports list it, so that a reader knows how the stack differs. */
export const changesSchema = z
  .array(
    z.strictObject({
      at: z.string().describe('The line: haproxy.cfg:12.'),
      was: z.string().describe('What stood there, without secrets.'),
      why: z.string().describe('What became of it, and why.'),
      routine: z.boolean().optional().describe('It cannot change a result: reports only count it.'),
      replaces: z
        .enum(['way', 'dcs'])
        .optional()
        .describe("The twin lacks this part of the applications' way or of the DCS, so an audit cannot vouch for it."),
    }),
  )
  .describe("What differs from the user's own configuration. Reports list it.");

export type Change = z.infer<typeof changesSchema>[number];
