import { z } from 'zod';
import { duration } from '../../core/duration.js';
import { lengthOr } from './limits.js';

/** `expect.drill` of a scenario. */
export const expectedDrillSchema = z
  .strictObject({
    takeover: z.boolean().describe('Another node is the leader before the first heal.'),
    writesReturn: z
      .union([z.literal(true), z.literal('any')], { error: 'expected true or any' })
      .describe('Writes and reads come back while the fault lasts. any: the run only tells whether writes did.'),
    oldLeaderReturns: z.boolean().describe('The old leader streams again before the run gives it up.'),
    readersLeave: z.boolean().describe('Readers leave a replica that stays behind, before the first heal.'),
    lagLimitBytes: z.int().nonnegative().describe('The lag at which they should. A run with less WAL proves nothing.'),
    hungSessions: lengthOr(['with-outage', 'any']).describe(
      "How long sessions and drivers may hang beyond the cluster's outage: a time in all, or with-outage, which " +
        'is 10 s more than that. Unless it is any, connections without a timeout have to be answered too.',
    ),
    foretoldOutage: z
      .union([z.literal('until-heal'), duration('The longest outage that the settings explain.')])
      .describe('With until-heal, the settings predict that writes stay down. A time has no effect.'),
    isRto: z.boolean().describe("`writeOutage` is the user's RTO, which has to hold in the worst case."),
    rpo: duration("The user's RPO, which takes the place of `lostWrites`."),
    excusedBugs: z.array(z.string()).describe("Known bugs that only the twin has, and not the user's cluster."),
  })
  .partial()
  .describe(
    'Further checks, which the commands `audit` and `drill` put into the scenarios that they generate. If ' +
      'this key is present, a run also fails if the cluster never forms. An aborted run fails too if one of ' +
      'its checks had already failed. Write outages that follow each other closely are added up and judged ' +
      'as one.',
  );
