import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { SITE_OPERATION, siteOperationTraits } from '../families.js';

export const demoteSite = defineFault({
  name: 'demote-site',
  description:
    'Turns one of two Patroni clusters (sites) into a standby cluster of the other. If the target site is ' +
    "down, the step starts only that site's DCS, to change the configuration there.",
  parameters: z.strictObject({
    rebuild: z
      .boolean()
      .default(false)
      .describe(
        'With `true`, a target site that is down also loses its data, so that its nodes are cloned from the ' +
          'other site.',
      ),
  }),
  ...SITE_OPERATION,
  erasesData: true,
  traits: () => siteOperationTraits('standby'),
});
