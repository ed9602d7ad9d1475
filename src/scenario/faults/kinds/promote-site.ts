import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { SITE_OPERATION, siteOperationTraits } from '../families.js';

export const promoteSite = defineFault({
  name: 'promote-site',
  description:
    'Promotes a standby cluster by removing its setting standby_cluster. The old primary cluster is not ' +
    'fenced, so it can still accept writes.',
  parameters: z.strictObject({}),
  ...SITE_OPERATION,
  traits: () => siteOperationTraits('primary'),
});
