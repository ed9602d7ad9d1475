import { z } from 'zod';

/**
 * How another configuration changes the course of a built-in scenario.
 * - `leader`: another node may be the leader afterwards.
 * - `pause`: writes may pause for as long as the settings allow.
 * - `stop`: writes may stop for as long as the fault lasts.
 * - `loss`: a failover may lose writes.
 * - `restart`: the heal stands for a supervisor, so an outage that it ends is not endless.
 * - `no-restart`: the heal stands for a person.
 */
const departureSchema = z.strictObject({
  kind: z.enum(['leader', 'pause', 'stop', 'loss', 'restart', 'no-restart']),
  why: z.string(),
});

export type Departure = z.infer<typeof departureSchema>;

/** The keys that the harness adds to a built-in scenario when it answers the user's question with it. */
export const builtInShape = {
  isBuiltIn: z
    .literal(true)
    .optional()
    .meta({ readOnly: true })
    .describe('Its expectations were written for our stack, and it runs on another: written by the harness.'),
  hasBuiltInLimit: z
    .literal(true)
    .optional()
    .meta({ readOnly: true })
    .describe("Its expectations are those of a built-in scenario, not the user's: written by the harness."),
  isWorstCase: z
    .literal(true)
    .optional()
    .meta({ readOnly: true })
    .describe('Its faults strike at their worst moment and in their worst place: written by the harness.'),
  otherLeaders: z
    .array(z.string())
    .optional()
    .meta({ readOnly: true })
    .describe('The nodes that could be the leader instead of the worst one, for a campaign: written by the harness.'),
  departures: z
    .array(departureSchema)
    .optional()
    .meta({ readOnly: true })
    .describe('How the configuration changes the course of the failure: written by the harness.'),
  needsRewindUser: z
    .literal(true)
    .optional()
    .meta({ readOnly: true })
    .describe('A built-in scenario is about `authentication.rewind`, and is skipped on a cluster without that user.'),
  missingPremise: z
    .string()
    .optional()
    .meta({ readOnly: true })
    .describe('Why the scenario does not apply to the configuration, and is skipped: written by the harness.'),
  adapted: z
    .array(z.strictObject({ what: z.string(), why: z.string(), holdsLonger: z.literal(true).optional() }))
    .optional()
    .meta({ readOnly: true })
    .describe("How it was fitted to the user's cluster: written by the harness, for `replay`."),
};
