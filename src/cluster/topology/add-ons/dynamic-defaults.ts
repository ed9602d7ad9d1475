import { z } from 'zod';
import { changeNodes, defineAddOn } from './add-on.js';

/** A node's own file wins over the dynamic configuration. compose/images/patroni/configure moves the settings. */
export const dynamicDefaults = defineAddOn({
  schema: z
    .boolean({ error: 'expected true or false' })
    .describe(
      "The stack's pg_hba, logging parameters and replica methods are in the dynamic configuration, and not in each " +
        "node's file. A `configure` of `postgresql` and an `exec` of `edit-config` turn it on.",
    ),
  apply: (plan) => changeNodes(plan, 'patroni', () => ({ service: { environment: { CHAOS_DYNAMIC_DEFAULTS: '1' } } })),
});
