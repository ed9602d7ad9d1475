import { z } from 'zod';
import { POSITIONS } from '../../history/placement.js';

/** `placement` of a scenario. */
export const placementSchema = z
  .strictObject({
    target: z
      .enum(['leader', 'commit-standby', 'remote-replica', 'vip-holder', 'dcs-endpoint'])
      .describe(
        "The node whose host the other keys refer to. `dcs-endpoint` is the DCS member to which the leader's Patroni talks.",
      ),
    dcsLeader: z.enum(POSITIONS).optional().describe("Where the DCS's leader is."),
    virtualIp: z.enum(POSITIONS).optional().describe('Where the virtual IP is.'),
  })
  .describe(
    'Where roles are before the first fault, if programs share hosts. A twin is arranged that way. On your own ' +
      'cluster nothing is moved, and the report says where they were.',
  );

export type WantedPlacement = z.infer<typeof placementSchema>;
